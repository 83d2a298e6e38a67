import { isDeepStrictEqual } from "node:util";
import { execOn, type SshTarget } from "@drover/lib/ssh/connection";
import { sudoScript } from "@drover/lib/ssh/shell";
import type { Operation } from "../../../operations/operation";
import { type Quorum, quorumProblems } from "../../../operations/quorum/health";
import { waitUntilStable } from "../../../operations/quorum/stability";
import { configuredSize, eraseMarkerFile, stores } from "../../../operations/quorum/stores";
import type { CoreRoutes } from "../quorum/core-routes";
import type { ResourceHandler } from "../server/resource";
import { unknown } from "../server/values";

/** Lets only one core machine be replaced at a time. */
export class ReplacementLock {
  /** The machine that is being replaced. It may look healthy until the moment it is deleted. */
  private holder: string | undefined;

  /**
   * Waits until a machine may be replaced. There is no queue, because a broken machine must overtake those waiting for it.
   * @param check returns the other machines' problems
   * @throws Error with the last problems after the timeout
   */
  async acquire(
    hostname: string,
    check: () => Promise<string[]>,
    timeoutMs: number,
    report: (problems: string) => void,
  ) {
    const checkAll = async () => (this.holder ? [`${this.holder} is being recreated`] : check());
    while (this.holder !== hostname) {
      await waitUntilStable(checkAll, timeoutMs, report);
      this.holder ??= hostname;
    }
  }

  /** Call once the machine is recreated, so that its health checks are meaningful again. */
  release(hostname: string): void {
    if (this.holder === hostname) this.holder = undefined;
  }
}

export interface QuorumGuardInputs extends Quorum {
  core: SshTarget[];
  /** The core machine that it guards. */
  hostname: string;
  /** Changes when the machine is replaced. */
  machineId: string;
  /** How long the other machines may take to become healthy. */
  timeoutSeconds: number;
}

/** The containers that are deleted with the machine. Pulumi deletes them next, so their engine must keep running. */
const boundContainers = "docker ps -aq --filter label=drover.machine 2>/dev/null";

/** Stops the core services gracefully, so that leaders step down, and erases the disk if that was requested. */
const stopScript = `
bound=$(${boundContainers} || true)
if [ -n "$bound" ]; then docker stop -t 30 $bound; else systemctl stop docker.socket docker; fi
systemctl stop glusterd 2>/dev/null || true
pkill -x glusterfsd || true
pkill -x glusterfs || true
[ ! -e ${eraseMarkerFile} ] || find /disk/ssd -mindepth 1 -maxdepth 1 ! -path ${eraseMarkerFile} -exec rm -rf {} +
rm -f ${eraseMarkerFile}`;

/** Without a shared volume, glusterd may be installed but is not enabled. */
const startScript = `
systemctl start --no-block docker
${boundContainers} | xargs -r docker start
! systemctl is-enabled --quiet glusterd || systemctl start --no-block glusterd`;
const commandTimeoutMs = 10 * 60_000;

async function onMachine({ core, hostname }: QuorumGuardInputs, script: string): Promise<void> {
  const machine = core.find((target) => target.hostname === hostname);
  if (machine) await execOn(machine, sudoScript(script), commandTimeoutMs);
}

function withRoutes(inputs: QuorumGuardInputs, routes: CoreRoutes): QuorumGuardInputs {
  return { ...inputs, members: inputs.members ?? inputs.core, core: routes.with(inputs.core) };
}

/** Why the cluster cannot do without this machine; empty if it can. */
async function problemsWithout(ofState: QuorumGuardInputs, routes: CoreRoutes): Promise<string[]> {
  const inputs = withRoutes(ofState, routes);
  const { core } = inputs;
  if (core.length === 1) {
    // There is no other machine to query. Deleting one that is already down loses nothing.
    const failure = await onMachine(inputs, "systemctl is-active docker").catch((error: Error) => error);
    if (failure && /exited with code 3:|EHOSTUNREACH/.test(failure.message)) return [];
    if (failure) return [`${failure.message}. If it is dead, delete it and run \`pulumi refresh\``];
  }
  return quorumProblems(inputs, inputs.hostname);
}

/**
 * Whether a resize has already taken the machine out of the quorum. The configuration alone does not prove that: a
 * targeted update deletes a machine without the resize.
 */
async function hasLeftQuorum({ core, hostname }: QuorumGuardInputs, operation?: Operation): Promise<boolean> {
  if (operation?.kind !== "update") return false;
  const staying = operation.environment.core.map((member) => member.hostname);
  const witness = core.find((machine) => staying.includes(machine.hostname));
  if (!witness || staying.includes(hostname)) return false;
  const sizes = await Promise.all(stores.map((store) => configuredSize(witness, store)));
  return sizes.every((size) => size === staying.length);
}

type GuardHandler = ResourceHandler<QuorumGuardInputs, object>;

/** The two guards of core machines. They share a lock, so that only one machine is down at a time. */
export function coreGuards(routes: CoreRoutes): { quorumGuard: GuardHandler; earlyGuard: GuardHandler } {
  const order = new ReplacementLock();

  /** Lets a core machine be replaced only while the others are healthy without it. */
  const quorumGuard: GuardHandler = {
    changed: (olds, news) => {
      const wanted = ({ core, members, machineId, volume, timeoutSeconds }: QuorumGuardInputs) => [
        ...[core, members, machineId, volume, timeoutSeconds],
      ];
      return !isDeepStrictEqual(wanted(olds), wanted(news));
    },
    replacedBy: ({ machineId }) => (machineId === unknown ? ["machineId"] : []),
    // After an interrupted removal the machine's services are stopped. Other resources check the cluster's health.
    async create(news, progress) {
      routes.outages.end(news.hostname);
      await onMachine(withRoutes(news, routes), startScript).catch((error: Error) => progress(error.message));
      return {};
    },
    update: async () => ({}),
    async remove(olds, progress, operation) {
      const { core, members = core, hostname, timeoutSeconds } = olds;
      try {
        if (members.length > 1 && !(await hasLeftQuorum(withRoutes(olds, routes), operation))) {
          await order.acquire(
            hostname,
            () => problemsWithout(olds, routes),
            timeoutSeconds * 1000,
            (wrong) => progress(`waiting until the quorum is healthy without ${hostname}: ${wrong}`),
          );
        }
      } catch (error) {
        throw new Error(
          `cannot replace or delete ${hostname} without losing quorum: ${(error as Error).message}. ${hostname} was not changed`,
        );
      }
      await routes.outages.begin(hostname, () => progress(`${hostname}: waiting for the drain of a slave`));
      await onMachine(withRoutes(olds, routes), stopScript).catch((error: Error) =>
        progress(`${hostname}: ${error.message}`),
      );
    },
  };

  /**
   * The same guard with a route to its own machine only, so it exists as soon as that machine does. The other guard
   * returns only after all machines and services: after an interrupted update it is missing, or has stale host keys.
   */
  const earlyGuard: GuardHandler = {
    ...quorumGuard,
    check(_olds, { core: [machine] }) {
      // Unknown in a preview.
      if (machine?.hostname) routes.set(machine);
      return [];
    },
    changed(olds, news) {
      // Also called, without a check before, when its machine is about to be replaced.
      for (const machine of olds.core) routes.add(machine);
      return quorumGuard.changed(olds, news);
    },
    async create({ hostname }) {
      order.release(hostname);
      routes.outages.end(hostname);
      return {};
    },
  };

  return { quorumGuard, earlyGuard };
}
