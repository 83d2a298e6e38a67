import type { ServiceRow } from "../../live/rows";
import { Badge } from "../components/badge";
import { inGb, LoadBar } from "../components/load";
import { PageHeader, Section } from "../components/page-parts";
import { SearchableTable } from "../components/searchable-table";
import { SlaveLink } from "../components/slave-link";
import { Table } from "../components/table";
import { useRows, useTable } from "../live";
import { linkToMachine } from "../route";
import { SlaveUse } from "../usage/usage-parts";
import { memberStatus, serviceName, slaveStatus } from "./status";

/** Each slave on the page is measured every few seconds. */
const shownSlaves = 30;

/** The core machines with their services, and the slaves with their usage and allocations. */
export function MachinesPage() {
  const slaves = [...(useTable("slaves") ?? [])]
    .map(([id, slave]) => ({ id, ...slave }))
    .sort((a, b) => a.name.localeCompare(b.name));
  const lost = useRows("lostSlaves").map(({ name = "a slave with an unknown name" }) => name);
  return (
    <>
      <PageHeader title="Machines" />
      <Section title="Core">
        <CoreMachines services={useRows("services")} />
      </Section>
      <Section title="Slaves">
        {lost.length > 0 && <p class="notice tone-bad">Unreachable: {lost.join(", ")}.</p>}
        <SearchableTable
          items="slaves"
          rows={slaves}
          step={shownSlaves}
          textOf={(slave) => `${slave.name} ${slave.address} ${slave.zone ?? ""} ${slaveStatus(slave).label}`}
          headings={[
            "Name",
            "Status",
            "Zone",
            "Tasks",
            "CPUs used",
            "Memory used",
            "CPUs allocated",
            "Memory allocated",
            "Disk allocated",
          ]}
        >
          {(slave) => (
            <tr key={slave.id}>
              <th scope="row" class="nowrap">
                <SlaveLink slave={slave} /> <small>{slave.address}</small>
              </th>
              <td>
                <Badge {...slaveStatus(slave)} />
              </td>
              <td>{slave.zone ?? "–"}</td>
              <td>{slave.tasks}</td>
              <td>
                <SlaveUse agentId={slave.id} name={slave.name} of="cpus" />
              </td>
              <td>
                <SlaveUse agentId={slave.id} name={slave.name} of="memoryMb" />
              </td>
              <td>
                <LoadBar load={slave.cpus} unit="CPUs" what={`CPUs of ${slave.name}`} />
              </td>
              <td>
                <LoadBar load={inGb(slave.memMb)} unit="GB" what={`Memory of ${slave.name}`} />
              </td>
              <td>
                <LoadBar load={inGb(slave.diskMb)} unit="GB" what={`Disk of ${slave.name}`} />
              </td>
            </tr>
          )}
        </SearchableTable>
      </Section>
    </>
  );
}

function CoreMachines({ services }: { services: readonly ServiceRow[] }) {
  const machines = [...new Set(services.flatMap(({ members }) => members.map(({ machine }) => machine)))];
  return (
    <Table
      label="core machines"
      headings={[
        "Service",
        ...machines.map((name) => (
          <a key={name} href={linkToMachine(name)}>
            {name}
          </a>
        )),
      ]}
    >
      {services.map((service) => (
        <tr key={service.name}>
          <th scope="row">{serviceName(service.name)}</th>
          {machines.map((machine) => (
            <td key={machine}>
              <Badge {...memberStatus(service, machine)} />
            </td>
          ))}
        </tr>
      ))}
    </Table>
  );
}
