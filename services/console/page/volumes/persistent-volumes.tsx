import type { InstanceVolumes } from "@drover/lib/marathon/types";
import type { Status } from "../../live/task-states";
import { Badge } from "../components/badge";
import { useFetch } from "../components/fetch";
import { Section } from "../components/page-parts";
import { SearchableTable } from "../components/searchable-table";
import { SlaveLink } from "../components/slave-link";
import { useTable } from "../live";
import { linkToApp } from "../route";

const statuses: Record<InstanceVolumes["status"], Status> = {
  "in-use": { label: "in use", tone: "good" },
  idle: { label: "idle", tone: "neutral" },
  unknown: { label: "orphaned", tone: "warn" },
  releasing: { label: "being destroyed", tone: "warn" },
  moving: { label: "target of a move", tone: "warn" },
  moved: { label: "source of a move", tone: "neutral" },
};

/** Persistence ids are `<app>#<container path>#<uuid>`. */
const pathsOf = ({ persistenceIds }: InstanceVolumes) =>
  persistenceIds.map((id) => id.split("#").at(-2) ?? id).join(", ");

/** Marathon's volumes on the slaves' own disks. @param version reloads them when it changes */
export function PersistentVolumes({ version }: { version: number }) {
  const { value: volumes = [], error } = useFetch<InstanceVolumes[]>("persistent-volumes", version);
  const slaves = useTable("slaves");
  if (volumes.length === 0 && !error) return null;
  return (
    <Section title="Persistent local volumes">
      {error && <p class="notice tone-bad">{error.message}</p>}
      <SearchableTable
        items="persistent volumes"
        rows={volumes}
        textOf={({ appId, agentId, host }) => `${appId} ${slaves?.get(agentId)?.name ?? host}`}
        headings={["App", "Path", "Slave", "Status"]}
      >
        {(volume) => (
          <tr key={volume.instanceId}>
            <th scope="row" title={volume.instanceId}>
              <a href={linkToApp(volume.appId)}>{volume.appId.slice(1)}</a>
            </th>
            <td class="wrap">
              <code>{pathsOf(volume)}</code>
            </td>
            <td>
              <SlaveLink slave={slaves?.get(volume.agentId)} fallback={volume.host} />
            </td>
            <td>
              <Badge {...statuses[volume.status]} />
            </td>
          </tr>
        )}
      </SearchableTable>
    </Section>
  );
}
