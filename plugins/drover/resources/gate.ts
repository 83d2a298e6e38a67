import { setTimeout as delay } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import type { Operation } from "../../../operations/operation";
import type { Progress } from "../../../operations/progress";
import type { CoreRoutes } from "../../../operations/quorum/core-routes";
import { isInQuorum, peerProblems, peersAreListening } from "../../../operations/quorum/peers";
import { waitUntilStable } from "../../../operations/quorum/stability";
import type { Member } from "../../../operations/ready/checks";
import { inSync } from "../../../operations/ready/in-sync";
import { ClusterLink } from "../../../operations/ready/link";
import { SshConnection, type SshTarget } from "../../../operations/ssh/connection";
import { coreLogCommand } from "../../../operations/ssh/log-command";
import { shellCommand } from "../../../operations/ssh/shell";
import type { ResourceHandler } from "../server/resource";
import { unknown } from "../server/values";

export interface GateInputs {
  machine: SshTarget;
  /** Name of the container. */
  container: string;
  /** Command inside the container that succeeds when the member is healthy: its own health check. */
  health: string[];
  /** Changes when the container was replaced; that is what the gate waits after. */
  containerId: string;
  /** How many members vote, where they do. With another number all have been stopped, and none is healthy alone. */
  voters?: number;
  /** The quorum members that the container is configured for. Absent in state written before 0.2.0. */
  members?: Member[];
  timeoutSeconds: number;
}

const pollMs = 500;
const checkLimitMs = 15_000;

/**
 * Runs the health check at once: waiting for the Docker engine to do it would take up to its interval, which is long
 * because an idle cluster should be idle. A connection that is lost meanwhile says nothing about the service: the next
 * look has a new one.
 */
async function waitHealthy(inputs: GateInputs, progress: Progress): Promise<void> {
  const { machine, container } = inputs;
  const check = shellCommand(["docker", "exec", container, ...inputs.health]);
  const until = Date.now() + inputs.timeoutSeconds * 1000;
  const link = new ClusterLink([machine]);
  let connection: SshConnection | undefined;
  try {
    for (;;) {
      let problem: string;
      try {
        if (connection === undefined || connection.isClosed) connection = await SshConnection.connect(machine);
        await connection.exec(check, checkLimitMs);
        await inSync[container]?.(link.dial, machine);
        return;
      } catch (error) {
        problem = (error as Error).message;
      }
      if (Date.now() > until) {
        throw new Error(
          `${container} on ${machine.hostname} is not healthy (${problem}) ${inputs.timeoutSeconds} s after its change, so on the other machines it was left as it is. To go back, restore the former value and run \`npm run up -- ${machine.stack}\`. Its log: ${coreLogCommand(machine, container)}`,
        );
      }
      progress(`waiting for ${container} on ${machine.hostname}: not healthy (${problem})`);
      await delay(pollMs);
    }
  } finally {
    connection?.close();
    link.close();
  }
}

/** @throws Error when the other members of a voter's service do not become healthy without it */
async function waitForOthers(
  inputs: GateInputs,
  members: readonly Member[],
  ways: readonly SshTarget[],
  progress: Progress,
): Promise<void> {
  const { machine, container, timeoutSeconds } = inputs;
  const { hostname, stack } = machine;
  await waitUntilStable(
    () => peerProblems({ container, hostname }, members, ways),
    timeoutSeconds * 1000,
    (wrong) => progress(`${container} on ${hostname} stays until the others do without it: ${wrong}`),
  ).catch((error: Error) => {
    const out = members.find(
      (member) => member.hostname !== hostname && error.message.includes(`on ${member.hostname} `),
    );
    // An update goes in the order of the machines, so it would never get to a later one that a change has broken.
    const alone = out
      ? `. If this change is what mends it, give it to that member first: \`pulumi up -s ${stack} --target '**::${container}-${out.hostname}'\``
      : "";
    throw new Error(
      `${container} on ${hostname} was left as it is, since after ${timeoutSeconds} s the others cannot do without it: ${error.message}. Mend that first: start what is stopped, or take the change back and run \`npm run up -- ${stack}\`, which makes again what is gone. Then make the change${alone}`,
    );
  });
}

/** The core machines that the current run's configuration lists; undefined when no program runs. */
function configuredMembers(operation: Operation | undefined): Member[] | undefined {
  if (operation?.kind !== "update") return undefined;
  return operation.environment.core.map(({ hostname, address }) => ({ hostname, address }));
}

/**
 * A resize stops all members before it changes any. One that still votes would restart in a second quorum.
 * @throws Error when the member votes, or cannot be checked
 */
async function assertStoppedForResize({ container, machine }: GateInputs, ways: readonly SshTarget[]): Promise<void> {
  const refusal = (cause: string) =>
    new Error(
      `cannot change ${container} on ${machine.hostname} while drover:core differs from the running core: ${cause}. ${machine.hostname} was not changed. Resize the core without --target: drover up ${machine.stack}`,
    );
  const votes = await isInQuorum(container, machine, ways).catch((error: Error) => {
    throw refusal(error.message);
  });
  if (votes) throw refusal("it is still a member of the old quorum");
}

/** @throws Error unless the quorum survives without this member */
async function guardQuorum(olds: GateInputs, routes: CoreRoutes, progress: Progress, operation?: Operation) {
  const configured = configuredMembers(operation);
  // A full destroy skips gates that have `members`. It reaches older ones, and cannot be told from a targeted one.
  if (!olds.members && operation?.kind === "destroy") return;
  const members = olds.members ?? configured;
  if (!members) {
    throw new Error(`cannot change ${olds.container} on ${olds.machine.hostname}: its quorum members are unknown`);
  }
  const ways = routes.with([olds.machine]);
  const isResize = members.length !== olds.voters || (configured && !isDeepStrictEqual(members, configured));
  if (isResize) await assertStoppedForResize(olds, ways);
  else if (members.length > 1) await waitForOthers(olds, members, ways, progress);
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
      if (olds.voters !== undefined) await guardQuorum(olds, routes, progress, operation);
    },
  };
}
