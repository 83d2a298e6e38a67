import { isExpired } from "../backup/backup-id";
import { type ListedSlave, type MachineAccess, runScript } from "../backup/machine-access";
import { temporaryPrefix } from "../backup/service";
import { type Dial, get } from "../http/tunnel";
import { MesosOperator } from "../mesos/operator";
import { volumesPort } from "../ports";
import { ClusterLink } from "../remote/link";
import type { SshTarget } from "../ssh/connection";
import { machineTimeout } from "../ssh/timeouts";
import type { ReportedSnapshot, ReportedVolume, VolumeReport } from "../volume-report";

const reportTimeoutMs = 60_000;

/** No slave is there to ask about block volumes. */
export class NoSlaves extends Error {}

/** The slaves run a volume driver from before it could list volumes. */
export class OutdatedDriver extends Error {
  constructor(readonly slaves: ListedSlave[]) {
    super("cannot list the block volumes: the volume driver is too old. Run drover up first");
  }
}

/** The cluster's block volumes, and the slaves that can attach them. */
export interface Inventory {
  volumes: ReportedVolume[];
  snapshots: ReportedSnapshot[];
  /** The copies that backups and restores work with. They are not in the lists above. */
  temporaryVolumes: ReportedVolume[];
  temporarySnapshots: ReportedSnapshot[];
  /** Temporary snapshots and volumes that are too old to be in use. */
  leftovers: string[];
  /** The slave whose driver answered comes first. Those whose drivers failed come last, without their zones. */
  slaves: ListedSlave[];
}

async function listSlaves(link: ClusterLink, core: readonly SshTarget[]): Promise<ListedSlave[]> {
  const agents = await new MesosOperator(link.dial, core).registeredAgents();
  return agents.map(({ id, address, attributes }) => {
    const attribute = (wanted: string) => {
      const found = attributes.find(({ name }) => name === wanted);
      // Mesos parses a zone such as "1" as a number.
      return found?.text?.value ?? found?.scalar?.value.toString();
    };
    return { agentId: id, address, hostname: attribute("machine") ?? address, zone: attribute("zone") };
  });
}

async function readReport(link: ClusterLink, { address, hostname }: ListedSlave): Promise<VolumeReport> {
  const dial: Dial = Object.assign((host: string, port: number) => link.dial(host, port), {
    credentialsFor: async () => (await link.keyring())?.visitor,
  });
  const { status, body } = await get(dial, address, volumesPort, "/volumes?fresh", machineTimeout(reportTimeoutMs));
  if (status !== 200) throw new Error(`the volume driver on ${hostname} returned HTTP ${status}: ${body.trim()}`);
  return JSON.parse(body) as VolumeReport;
}

async function hasOutdatedDriver(machine: SshTarget): Promise<boolean> {
  const script = `docker inspect -f '{{json .Config.Env}}' volumes`;
  const variables = await runScript(machine, script, reportTimeoutMs).catch(() => "");
  return variables.includes("VOLUMES_BACKEND=") && !variables.includes("VOLUMES_LISTEN=");
}

function toInventory({ volumes, snapshots }: VolumeReport, slaves: ListedSlave[]): Inventory {
  const temporary = [...volumes, ...snapshots]
    .map(({ name }) => name)
    .filter((name) => name.startsWith(temporaryPrefix));
  return {
    volumes: volumes.filter(({ name }) => !temporary.includes(name)),
    snapshots: snapshots.filter(({ name }) => !temporary.includes(name)),
    temporaryVolumes: volumes.filter(({ name }) => temporary.includes(name)),
    temporarySnapshots: snapshots.filter(({ name }) => temporary.includes(name)),
    leftovers: [...new Set(temporary)].filter((name) => isExpired(name.slice(temporaryPrefix.length))),
    slaves,
  };
}

/** Queries the first volume driver that answers. Each one knows all volumes. */
export async function readInventory(access: MachineAccess): Promise<Inventory> {
  const link = new ClusterLink(access.core);
  try {
    const slaves = await listSlaves(link, access.core);
    const [first] = slaves;
    if (!first) throw new NoSlaves("cannot list the block volumes: no slave is registered with Mesos");
    const failures: string[] = [];
    for (const [index, slave] of slaves.entries()) {
      const failed = slaves.slice(0, index).map(({ zone: _, ...other }) => other);
      try {
        return toInventory(await readReport(link, slave), [...slaves.slice(index), ...failed]);
      } catch (error) {
        failures.push((error as Error).message);
      }
    }
    if (await hasOutdatedDriver(access.slave(first))) throw new OutdatedDriver(slaves);
    throw new Error(`cannot list the block volumes: ${failures.slice(0, 3).join("; ")}`);
  } finally {
    link.close();
  }
}

/**
 * The slave that can work on a volume: the holder of its lease, or any slave if it is detached, preferably in its zone.
 * @throws Error when the holder is not registered
 */
export function slaveFor(
  { slaves }: Pick<Inventory, "slaves">,
  volume?: Pick<ReportedVolume, "holder" | "zone">,
): ListedSlave {
  const holder = volume?.holder?.slave;
  const slave = holder
    ? slaves.find(({ hostname }) => hostname.toLowerCase() === holder.toLowerCase())
    : (slaves.find(({ zone }) => zone && zone === volume?.zone) ?? slaves[0]);
  if (!slave) throw new Error(`it is attached to ${holder}, which is not registered with Mesos`);
  return slave;
}
