import { Badge } from "../components/badge";
import { Facts, PageHeader } from "../components/page-parts";
import { useRows } from "../live";
import { MonitoringOff } from "../monitoring/alerts";
import { History } from "../monitoring/history";
import { SlavePage } from "./slave-page";
import { memberStatus, serviceName } from "./status";

/** A core machine with its services, or else a slave. */
export function MachinePage({ name }: { name: string }) {
  const services = useRows("services").filter(({ members }) => members.some(({ machine }) => machine === name));
  if (services.length === 0) return <SlavePage name={name} />;
  const statuses = services.map((service) => [
    serviceName(service.name),
    <Badge key={service.name} {...memberStatus(service, name)} />,
  ]);
  return (
    <>
      <PageHeader title={name} />
      <Facts facts={Object.fromEntries(statuses)} />
      <History of={`machine/${encodeURIComponent(name)}`} whenOff={<MonitoringOff />} />
    </>
  );
}
