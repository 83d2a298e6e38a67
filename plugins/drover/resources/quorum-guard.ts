import { isDeepStrictEqual } from "node:util";
import { obstacles, type Quorum } from "../quorum/obstacles";
import { OneAtATime } from "../quorum/one-at-a-time";
import { knownCore, thisUpdate } from "../quorum/this-update";
import type { Progress } from "../server/progress";
import type { ResourceHandler } from "../server/resource";
import { unknown } from "../server/values";
import { SshConnection, type SshTarget } from "../ssh/connection";

export interface QuorumGuardInputs extends Quorum {
  core: SshTarget[];
  /** Name of the core machine that it stands before. */
  hostname: string;
  /** Changes when the machine was made again. */
  machineId: string;
  /** How long the others may take to be healthy. */
  timeoutSeconds: number;
}

/** Whoever makes this file has the machine come back without what it knows. */
export const emptyMark = "/disk/ssd/come-back-empty";

/** Containers that go with their machine. Pulumi removes them next, for which it needs their engine. */
const boundContainers = "docker ps -aq --filter label=drover.machine 2>/dev/null";

/** Core services end in an orderly way, leaders give up their place; and the disk is emptied if that is wanted. */
const stopScript = `sudo sh -euc '
bound=$(${boundContainers} || true)
if [ -n "$bound" ]; then docker stop -t 30 $bound; else systemctl stop docker.socket docker; fi
systemctl stop glusterd 2>/dev/null || true
pkill -x glusterfsd || true
pkill -x glusterfs || true
[ ! -e ${emptyMark} ] || find /disk/ssd -mindepth 1 -maxdepth 1 ! -path ${emptyMark} -exec rm -rf {} +
rm -f ${emptyMark}'`;

/** Where there is no shared volume, glusterd may be there, but is not enabled. */
const startScript = `sudo sh -euc '
systemctl start --no-block docker
${boundContainers} | xargs -r docker start
! systemctl is-enabled --quiet glusterd || systemctl start --no-block glusterd'`;
const commandLimitMs = 10 * 60_000;

async function onMachine({ core, hostname }: QuorumGuardInputs, script: string): Promise<void> {
  const machine = knownCore(core).find((target) => target.hostname === hostname);
  if (!machine) return;
  const connection = await SshConnection.connect(machine);
  try {
    await connection.exec(script, commandLimitMs);
  } finally {
    connection.close();
  }
}

const order = new OneAtATime();

/** What the others lack to do without the machine. */
async function look(inputs: QuorumGuardInputs): Promise<string[]> {
  const core = knownCore(inputs.core);
  if (core.length === 1) {
    // Nobody else can be asked; and one that is away already costs nothing by going.
    const failure = await onMachine(inputs, "systemctl is-active docker").catch((error: Error) => error);
    if (failure && /ended with code 3:|EHOSTUNREACH/.test(failure.message)) return [];
    if (failure) return [`${failure.message}. If it is dead, delete it and run \`pulumi refresh\``];
  }
  return obstacles({ members: inputs.core, ...inputs, core }, inputs.hostname);
}

async function letGo(inputs: QuorumGuardInputs, progress: Progress): Promise<void> {
  const { core, members = core, hostname, timeoutSeconds } = inputs;
  // One that goes for good does so last, when the others have been a core without it for a while.
  const isMember = thisUpdate.wanted?.some((member) => member.hostname === hostname) ?? true;
  if (isMember && members.length > 1) {
    await order
      .turn(
        hostname,
        () => look(inputs),
        timeoutSeconds * 1000,
        (wrong) => progress(`${hostname} stays until the others do without it: ${wrong}`),
      )
      .catch((error: Error) => {
        throw new Error(`${hostname} was left as it is, since the others cannot do without it: ${error.message}`);
      });
  }
  await onMachine(inputs, stopScript).catch((error: Error) => progress(`${hostname}: ${error.message}`));
}

/**
 * Stands before a core machine that is made again: one at a time, and only while the others are healthy without it.
 */
export const quorumGuard: ResourceHandler<QuorumGuardInputs, object> = {
  changed: (olds, news) => {
    const wanted = ({ core, members, machineId, volume, timeoutSeconds }: QuorumGuardInputs) => [
      ...[core, members, machineId, volume, timeoutSeconds],
    ];
    return !isDeepStrictEqual(wanted(olds), wanted(news));
  },
  replacedBy: ({ machineId }) => (machineId === unknown ? ["machineId"] : []),
  // After a removal that was cut off its services do not run. Whether the cluster is well is for others to find out.
  async create(news, progress) {
    await onMachine(news, startScript).catch((error: Error) => progress(error.message));
    return {};
  },
  update: async () => ({}),
  remove: letGo,
};

/**
 * The same guard, with the way to its own machine only, and so there as soon as that is. The other one is back only when
 * all machines and services are: after an update that ended half-way it is missing, or knows former host keys.
 */
export const earlyGuard: ResourceHandler<QuorumGuardInputs, object> = {
  ...quorumGuard,
  check(_olds, { core: [machine] }) {
    // In a preview it is not known yet.
    if (machine?.hostname) thisUpdate.made.set(machine.hostname, machine);
    return [];
  },
  changed(olds, news) {
    // Also asked, with no check before, when its machine is about to go.
    const [machine] = olds.core;
    if (machine && !thisUpdate.made.has(olds.hostname)) thisUpdate.made.set(olds.hostname, machine);
    return quorumGuard.changed(olds, news);
  },
  async create({ hostname }) {
    order.isBack(hostname);
    return {};
  },
};
