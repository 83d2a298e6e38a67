import { isDeepStrictEqual } from "node:util";
import type { Dial, Member } from "@drover/lib/http/tunnel";
import { retry } from "@drover/lib/poll";
import { ClusterLink } from "@drover/lib/remote/link";
import { SshConnection, type SshTarget } from "@drover/lib/ssh/connection";
import { shellCommand } from "@drover/lib/ssh/shell";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import type { Operation } from "../../../operations/operation";
import type { Progress } from "../../../operations/progress";
import { masterProblem } from "../../../operations/quorum/health";
import { waitUntilStable } from "../../../operations/quorum/stability";
import { chronosLeader, marathonLeader } from "../../../operations/ready/checks";
import type { CoreRoutes } from "../quorum/core-routes";
import { isInQuorum, peerProblems, peersAreListening } from "../quorum/peers";
import type { ResourceHandler } from "../server/resource";
import { unknown } from "../server/values";
import { coreLogCommand } from "../ssh/log-command";

/**
 * Extra readiness checks, by container. They are not container health checks, because they may need a password and fail
 * during every election.
 */
const inSync: Partial<Record<string, (dial: Dial, member: Member) => Promise<void>>> = {
  "mesos-master": masterInSync,
  marathon: (dial, member) => marathonLeader(dial, [member]),
  chronos: (dial, member) => chronosLeader(dial, [member]),
};

export interface GateInputs {
  machine: SshTarget;
  /** Name of the container. */
  container: string;
  /** The container's health check command. */
  health: string[];
  /** Changes when the container is replaced, which makes the gate wait again. */
  containerId: string;
  /** The quorum's size, for a quorum member. After a resize all members are stopped, and none is healthy alone. */
  voters?: number;
  /** The quorum members that the container is configured for. Absent in state written before 0.2.0. */
  members?: Member[];
  timeoutSeconds: number;
}

const pollMs = 500;
const checkTimeoutMs = 15_000;

/**
 * Runs the health check directly, because Docker's own interval is long. A lost connection says nothing about the
 * service, so the next attempt reconnects.
 */
async function waitHealthy(inputs: GateInputs, progress: Progress): Promise<void> {
  const { machine, container } = inputs;
  const timeoutSeconds = machineTimeout(inputs.timeoutSeconds);
  const check = shellCommand(["docker", "exec", container, ...inputs.health]);
  const link = new ClusterLink([machine]);
  let connection: SshConnection | undefined;
  const probe = async () => {
    // The request comes first, because it costs the machine much less than a `docker exec`.
    await inSync[container]?.(link.dial, machine);
    if (connection === undefined || connection.isClosed) connection = await SshConnection.connect(machine);
    await connection.exec(check, machineTimeout(checkTimeoutMs));
  };
  const retryIf = ({ message }: Error) => {
    progress(`waiting for ${container} on ${machine.hostname}: not healthy (${message})`);
    return true;
  };
  try {
    await retry(probe, { timeoutMs: timeoutSeconds * 1000, intervalMs: pollMs, retryIf });
  } catch (error) {
    throw new Error(
      `${container} on ${machine.hostname} is not healthy (${(error as Error).message}) ${timeoutSeconds} s after its change, so it was not changed on the other machines. To roll back, restore the previous value and run \`drover up ${machine.stack}\`. Its log: ${coreLogCommand(machine, container)}`,
    );
  } finally {
    connection?.close();
    link.close();
  }
}

/** @throws Error when the other quorum members do not become healthy without this one */
async function waitForOthers(
  inputs: GateInputs,
  members: readonly Member[],
  routes: readonly SshTarget[],
  progress: Progress,
): Promise<void> {
  const { machine, container } = inputs;
  const timeoutSeconds = machineTimeout(inputs.timeoutSeconds);
  const { hostname, stack } = machine;
  await waitUntilStable(
    () => peerProblems({ container, hostname }, members, routes),
    timeoutSeconds * 1000,
    (wrong) => progress(`waiting until the quorum is healthy without ${container} on ${hostname}: ${wrong}`),
  ).catch((error: Error) => {
    const out = members.find(
      (member) => member.hostname !== hostname && error.message.includes(`on ${member.hostname} `),
    );
    // An update follows the order of the machines, so it would never reach a later member that is broken.
    const alone = out
      ? `\nIf this change repairs that member, apply it there first: \`pulumi up -s ${stack} --target '**::${container}-${out.hostname}'\``
      : "";
    throw new Error(
      `cannot update ${container} on ${hostname} without losing quorum: ${error.message} (after ${timeoutSeconds} s). ${hostname} was not changed.\nStart the stopped members, or revert your change and run \`drover up ${stack}\` to recreate missing ones. Then apply the change again.${alone}`,
    );
  });
}

/** The core machines that the current run's configuration lists; undefined when no program runs. */
function configuredMembers(operation: Operation | undefined): Member[] | undefined {
  if (operation?.kind !== "update") return undefined;
  return operation.environment.core.map(({ hostname, address }) => ({ hostname, address }));
}

/**
 * A resize stops all members before it changes any. One that is still in the quorum would restart in a second quorum.
 * @throws Error when the member is in a quorum, or cannot be checked
 */
async function assertStoppedForResize({ container, machine }: GateInputs, routes: readonly SshTarget[]): Promise<void> {
  const refusal = (cause: string) =>
    new Error(
      `cannot change ${container} on ${machine.hostname} while drover:core differs from the running core: ${cause}. ${machine.hostname} was not changed. Resize the core without --target: drover up ${machine.stack}`,
    );
  const isMember = await isInQuorum(container, machine, routes).catch((error: Error) => {
    throw refusal(error.message);
  });
  if (isMember) throw refusal("it is still a member of the old quorum");
}

/** @throws Error unless the quorum survives without this member */
async function guardQuorum(olds: GateInputs, routes: CoreRoutes, progress: Progress, operation?: Operation) {
  const configured = configuredMembers(operation);
  // A full destroy skips gates that have `members`. It reaches older ones, and cannot be distinguished from a targeted one.
  if (!olds.members && operation?.kind === "destroy") return;
  const members = olds.members ?? configured;
  if (!members) {
    throw new Error(`cannot change ${olds.container} on ${olds.machine.hostname}: its quorum members are unknown`);
  }
  const entryPoints = routes.with([olds.machine]);
  const isResize = members.length !== olds.voters || (configured && !isDeepStrictEqual(members, configured));
  if (isResize) await assertStoppedForResize(olds, entryPoints);
  else if (members.length > 1) await waitForOthers(olds, members, entryPoints, progress);
}

/**
 * The health gate lets a change pass from one machine to the next: after its container was replaced, it waits until that
 * member is healthy. A quorum member's gate is also deleted before its container, and only while the others are healthy.
 */
export function gate(routes: CoreRoutes): ResourceHandler<GateInputs, Record<string, never>> {
  return {
    changed: (olds, news) =>
      !isDeepStrictEqual([olds.containerId, olds.voters, olds.members], [news.containerId, news.voters, news.members]),
    // Called while the container still exists. When the whole machine is replaced, its own guard checks the others.
    replacedBy: ({ containerId, machine, voters }) =>
      voters !== undefined && containerId === unknown && (machine as unknown) !== unknown ? ["containerId"] : [],
    // A new quorum needs all members at once, so only a member that joins running ones can be waited for.
    async create(news, progress, operation) {
      if (news.voters === undefined) return {};
      const { container, machine, timeoutSeconds } = news;
      const members = news.members ?? configuredMembers(operation) ?? [];
      const others = members.filter(({ hostname }) => hostname !== machine.hostname);
      if (await peersAreListening(container, others, routes.with([machine]), timeoutSeconds * 1000)) {
        await waitHealthy(news, progress);
      }
      return {};
    },
    async update(olds, news, progress) {
      const isSameQuorum = olds.voters === undefined || olds.voters === news.voters;
      if (isSameQuorum && olds.containerId !== news.containerId) await waitHealthy(news, progress);
      return {};
    },
    async remove(olds, progress, operation) {
      // The state has the setting's value from the container's last change.
      const timeoutSeconds =
        operation?.kind === "update" ? operation.environment.gateTimeoutSeconds : olds.timeoutSeconds;
      if (olds.voters !== undefined) await guardQuorum({ ...olds, timeoutSeconds }, routes, progress, operation);
    },
  };
}

async function masterInSync(dial: Dial, member: Member): Promise<void> {
  const problem = await masterProblem(dial, member);
  if (problem) throw new Error(problem);
}
