import type { ComponentChildren } from "preact";
import type { ServiceRow, VerdictFields } from "../../live/rows";
import { verdictTones } from "../../live/task-states";
import { Ago, Since } from "../components/ago";
import { Badge } from "../components/badge";
import { count } from "../components/format";
import { Empty, PageHeader, Section } from "../components/page-parts";
import { Table } from "../components/table";
import { useCluster, useRows, useTable } from "../live";
import { serviceName, serviceStatus } from "../machines/status";
import { Zones } from "../machines/zones";
import { AlertList, AlertsError, useAlerts } from "../monitoring/alerts";
import { History } from "../monitoring/history";
import { backupStatus } from "../volumes/backups";
import { type ClusterState, findProblems, type Problem } from "./problems";

/** Further problems are only counted. */
const maxProblems = 20;

/** The cluster's health at a glance. */
export function HomePage() {
  const slaves = useTable("slaves");
  const state: ClusterState = {
    services: useRows("services"),
    slaves: slaves && [...slaves.values()],
    lostSlaves: useRows("lostSlaves"),
    apps: useRows("apps"),
    jobs: useRows("jobs"),
    backups: useRows("backups")[0],
  };
  const [hasApps, hasJobs] = [useTable("apps") !== undefined, useTable("jobs") !== undefined];
  const hasWorkloads = hasApps && (hasJobs || !state.services.some(({ name }) => name === "chronos"));
  const problems = findProblems(state);
  const alerts = useAlerts();
  // Without problems, the cluster is called healthy only once its main services have responded.
  const isKnown =
    state.services.length > 0 && (problems.length > 0 || (slaves && hasWorkloads && (alerts.state || alerts.error)));
  if (!isKnown) return <Empty>Waiting for the cluster…</Empty>;
  return (
    <>
      <PageHeader title={headline(problems.length, alerts.firing.length)} />
      <Problems problems={problems} />
      <AlertsError error={alerts.error} />
      <AlertList label="Firing alerts" alerts={alerts.firing.slice(0, maxProblems)} />
      <Summary {...state} />
      <div class="columns">
        <Section title="Core services">
          <Services services={state.services} />
        </Section>
        <Section title="Allocated resources">
          <Zones slaves={state.slaves ?? []} />
        </Section>
      </div>
      <History of="cluster" />
    </>
  );
}

function headline(problems: number, alerts: number): string {
  const parts = [problems > 0 && count(problems, "problem"), alerts > 0 && count(alerts, "alert")];
  return parts.filter(Boolean).join(", ") || "Cluster is healthy";
}

function Problems({ problems }: { problems: readonly Problem[] }) {
  if (problems.length === 0) return null;
  return (
    <ul class="plain" aria-label="Problems">
      {problems.slice(0, maxProblems).map(({ subject, text, tone, since, link }) => (
        <li key={subject + text + since} class={`notice tone-${tone}`}>
          <a href={link}>{subject}</a> {text} {since && <Since time={since} />}
        </li>
      ))}
      {problems.length > maxProblems && <li class="hint">and {problems.length - maxProblems} more</li>}
    </ul>
  );
}

function Tile({ label, value, children }: { label: string; value: ComponentChildren; children?: ComponentChildren }) {
  return (
    <div class="card tile">
      <dt>{label}</dt>
      <dd>
        <b>{value}</b> {children}
      </dd>
    </div>
  );
}

/** A red badge for a nonzero count, and otherwise a green one. */
function Failures({ failed, label, otherwise }: { failed: number; label: string; otherwise: string }) {
  return failed > 0 ? <Badge label={`${failed} ${label}`} tone="bad" /> : <Badge label={otherwise} tone="good" />;
}

/** How many workloads do not work, by verdict. */
function Verdicts({ rows }: { rows: readonly VerdictFields[] }) {
  const badges = (["failing", "waiting", "starting"] as const).flatMap((state) => {
    const { length } = rows.filter(({ verdict }) => verdict === state);
    return length > 0 ? <Badge key={state} label={`${length} ${state}`} tone={verdictTones[state]} /> : [];
  });
  if (badges.length > 0) return <span class="actions">{badges}</span>;
  return rows.length > 0 ? <Badge label="none failing" tone="good" /> : null;
}

function Summary({ apps, jobs, slaves = [], lostSlaves, services, backups }: ClusterState) {
  const cluster = useCluster();
  const inactive = slaves.filter(({ state }) => state !== "active").length + lostSlaves.length;
  const last = backups?.status?.last;
  return (
    <dl class="tiles">
      <Tile label={apps.some(({ isPod }) => isPod) ? "Apps and pods" : "Apps"} value={apps.length}>
        <Verdicts rows={apps} />
      </Tile>
      {services.some(({ name }) => name === "chronos") && (
        <Tile label="Jobs" value={jobs.length}>
          <Verdicts rows={jobs} />
        </Tile>
      )}
      <Tile label="Slaves" value={slaves.length + lostSlaves.length}>
        {slaves.length + inactive > 0 && <Failures failed={inactive} label="unavailable" otherwise="all active" />}
      </Tile>
      <Tile label="Last good backup" value={last ? <Ago time={last.createdAt} /> : backups?.status ? "None" : "–"}>
        {backups && <Badge {...backupStatus(backups)} />}
        {cluster?.hasBackups === false && <Badge label="not scheduled" tone="neutral" />}
      </Tile>
    </dl>
  );
}

function Services({ services }: { services: readonly ServiceRow[] }) {
  return (
    <Table label="core services" headings={["Service", "Status", "Leader"]}>
      {services.map((service) => (
        <tr key={service.name}>
          <th scope="row">
            {service.url ? <a href={service.url}>{serviceName(service.name)}</a> : serviceName(service.name)}
          </th>
          <td>
            <Badge {...serviceStatus(service)} />
          </td>
          <td>{service.elects ? (service.leader ?? "none") : "–"}</td>
        </tr>
      ))}
    </Table>
  );
}
