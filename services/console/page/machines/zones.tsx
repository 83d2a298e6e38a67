import type { SlaveRow } from "../../live/rows";
import { inGb, LoadBar, sum } from "../components/load";
import { Table } from "../components/table";

/** The resources allocated in each availability zone or rack. */
export function Zones({ slaves }: { slaves: readonly SlaveRow[] }) {
  const zones = [...new Set(slaves.map(({ zone = "" }) => zone))].sort();
  return (
    <Table label="allocation by zone" headings={["Zone", "Slaves", "Tasks", "CPUs", "Memory"]}>
      {zones.map((zone) => (
        <Zone key={zone} name={zone || "–"} slaves={slaves.filter((slave) => (slave.zone ?? "") === zone)} />
      ))}
    </Table>
  );
}

function Zone({ name, slaves }: { name: string; slaves: readonly SlaveRow[] }) {
  return (
    <tr>
      <th scope="row">{name}</th>
      <td>{slaves.length}</td>
      <td>{slaves.reduce((all, { tasks }) => all + tasks, 0)}</td>
      <td>
        <LoadBar load={sum(slaves.map(({ cpus }) => cpus))} unit="CPUs" what={`CPUs of ${name}`} />
      </td>
      <td>
        <LoadBar load={inGb(sum(slaves.map(({ memMb }) => memMb)))} unit="GB" what={`Memory of ${name}`} />
      </td>
    </tr>
  );
}
