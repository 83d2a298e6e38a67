import { sharedVolume } from "@drover/lib/shared-volume";
import type { ReportedSnapshot, ReportedVolume, SharedVolumeState, VolumeReport } from "@drover/lib/volume-report";
import { Ago, Since } from "../components/ago";
import { Badge } from "../components/badge";
import { useFetch, useTicks } from "../components/fetch";
import { LoadBar } from "../components/load";
import { Empty, Facts, Links, PageHeader, Section } from "../components/page-parts";
import { SearchableTable } from "../components/searchable-table";
import { useRows } from "../live";
import { linkToApp, linkToMachine } from "../route";
import { Backups } from "./backups";
import { PersistentVolumes } from "./persistent-volumes";

/** Volumes emit no events, and clouds limit the rate of API calls. */
const everyMs = 5_000;

/** All kinds of storage, and their backups. */
export function VolumesPage() {
  const ticks = useTicks(everyMs);
  const { value: report, error } = useFetch<VolumeReport>("volumes", ticks, everyMs / 2);
  return (
    <>
      <PageHeader title="Volumes" />
      {error && <p class="notice tone-bad">{error.message}</p>}
      {!report && !error && <Empty>Waiting for a volume driver…</Empty>}
      {report && (
        <>
          <Section title="Shared volume">
            <Shared state={report.shared} />
          </Section>
          <Section title="Block volumes">
            <BlockVolumes volumes={report.volumes} />
          </Section>
          {report.snapshots.length > 0 && (
            <Section title="Snapshots">
              <Snapshots snapshots={report.snapshots} />
            </Section>
          )}
        </>
      )}
      <PersistentVolumes version={ticks} />
      <Backups />
    </>
  );
}

/** The apps whose definitions use a volume. */
function Users({ volume }: { volume: string }) {
  const names = useRows("apps").flatMap(({ id, volumes }) => (volumes?.includes(volume) ? id.slice(1) : []));
  return names.length === 0 ? <span class="hint">no app</span> : <Links names={names} hrefOf={linkToApp} />;
}

function Shared({ state }: { state?: SharedVolumeState }) {
  const { name, mountPoint } = sharedVolume;
  // Drivers of earlier releases report null sizes.
  if (!state?.sizeGb) return <Empty>The shared volume is disabled, or did not respond.</Empty>;
  const { sizeGb, usedGb, copies, reached } = state;
  const degraded = reached > copies / 2 ? "warn" : "bad";
  return (
    <Facts
      facts={{
        "Mounted on every slave at": <code>{mountPoint}</code>,
        Usage: <LoadBar load={{ used: usedGb, total: sizeGb }} unit="GB" what={`Usage of ${name}`} />,
        Replicas: <Badge label={`${reached} of ${copies} connected`} tone={reached < copies ? degraded : "good"} />,
        "Used by": <Users volume={name} />,
      }}
    />
  );
}

function BlockVolumes({ volumes }: { volumes: readonly ReportedVolume[] }) {
  if (volumes.length === 0) return <Empty>No block volumes.</Empty>;
  return (
    <SearchableTable
      items="volumes"
      rows={volumes}
      textOf={({ name, holder }) => `${name} ${holder?.slave ?? ""}`}
      headings={["Name", "Size", "File system", "Used by", "Attached to"]}
    >
      {({ name, sizeGb, fs, encrypted, holder }) => (
        <tr key={name}>
          <th scope="row">{name}</th>
          <td>{sizeGb} GB</td>
          <td>{encrypted ? `${fs}, encrypted` : fs}</td>
          <td>
            <Users volume={name} />
          </td>
          <td>
            {holder ? (
              <>
                <a href={linkToMachine(holder.slave)}>{holder.slave}</a> <Since time={holder.since} />
              </>
            ) : (
              <span class="hint">not attached</span>
            )}
          </td>
        </tr>
      )}
    </SearchableTable>
  );
}

function Snapshots({ snapshots }: { snapshots: readonly ReportedSnapshot[] }) {
  return (
    <SearchableTable
      items="snapshots"
      rows={snapshots}
      textOf={({ name, volume = "" }) => `${name} ${volume}`}
      headings={["Name", "Volume", "Size", "Created"]}
    >
      {({ name, volume, sizeGb, createdAt }) => (
        <tr key={name}>
          <th scope="row">{name}</th>
          <td>{volume ?? "–"}</td>
          <td>{sizeGb} GB</td>
          <td>{createdAt ? <Ago time={createdAt} /> : "–"}</td>
        </tr>
      )}
    </SearchableTable>
  );
}
