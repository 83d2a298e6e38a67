import type { Member } from "@drover/lib/http/tunnel";
import { retry } from "@drover/lib/poll";
import { ClusterLink } from "@drover/lib/remote/link";
import type { SshTarget } from "@drover/lib/ssh/connection";
import type { Progress } from "../../../operations/progress";
import { quorumProblems } from "../../../operations/quorum/health";
import { waitUntilStable } from "../../../operations/quorum/stability";
import {
  checkDns,
  checkLoadBalancer,
  chronosLeader,
  electedMaster,
  marathonLeader,
  NotReadyError,
  type PublicEndpoint,
  zooKeeperQuorum,
} from "../../../operations/ready/checks";
import type { ResourceHandler } from "../server/resource";
import { coreLogCommand, slaveLogCommand } from "../ssh/log-command";
import { logHintAfterMs } from "../ssh/wait-for-ssh";
import { SlavesCheck } from "./slaves-check";

export interface ClusterReadyInputs {
  core: SshTarget[];
  /** `core`: Chronos is a service of the core machines. */
  chronos: "core" | "marathon";
  /** The expected slaves whose names are known. */
  slaves: Member[];
  /** The expected number of slaves, including members of scale sets. */
  slaveCount: number;
  frontDoor: PublicEndpoint;
  /** The core machines' instance ids. */
  machineIds: string[];
  /** The ids of slaves and containers, and the serial numbers of configurations. Any change repeats the check. */
  triggers: string[];
  timeoutSeconds: number;
}

export interface ClusterReadyOutputs {
  waitedSeconds: number;
}

/** The intervals between checks, and between progress messages. */
const pollMs = 250;
const progressIntervalMs = 4_000;

/** Checks everything once, in start order. Throws {@link NotReadyError} for the first part that is missing. */
async function checkCluster(inputs: ClusterReadyInputs, link: ClusterLink, slaves: SlavesCheck): Promise<void> {
  const core: Member[] = inputs.core;
  await zooKeeperQuorum(link.dial, core);
  const leader = await electedMaster(link.dial, core);
  await marathonLeader(link.dial, core);
  if (inputs.chronos === "core") await chronosLeader(link.dial, core);
  await slaves.run(link.dial, leader);
  await checkDns(link.dial, core, inputs.frontDoor.domain);
  await checkLoadBalancer(inputs.frontDoor);
}

/** The command that shows the log of the part that a check failed on. */
function logCommand({ hostname, container }: NotReadyError, { core, slaves }: ClusterReadyInputs): string {
  const [first] = core;
  const target = { stack: first?.stack ?? "", hostname: hostname ?? first?.hostname ?? "" };
  const isSlave = slaves.some((slave) => slave.hostname === target.hostname);
  return isSlave ? slaveLogCommand(target, container) : coreLogCommand(target, container);
}

async function waitReady(
  inputs: ClusterReadyInputs,
  earlierSlaves: readonly Member[],
  progress: Progress,
): Promise<ClusterReadyOutputs> {
  const started = Date.now();
  const link = new ClusterLink(inputs.core);
  const slaves = new SlavesCheck(inputs, earlierSlaves, progress);
  const elapsedSeconds = () => Math.round((Date.now() - started) / 1000);
  const logHint = (error: unknown) => (error instanceof NotReadyError ? `. Its log: ${logCommand(error, inputs)}` : "");
  let reportedMs = 0;
  let pending = { message: "", sinceMs: started };
  const retryIf = (error: Error) => {
    if (error.message !== pending.message) pending = { message: error.message, sinceMs: Date.now() };
    if (Date.now() - reportedMs > progressIntervalMs) {
      reportedMs = Date.now();
      const hint = Date.now() - pending.sinceMs > logHintAfterMs ? logHint(error) : "";
      progress(`${elapsedSeconds()} s of ${inputs.timeoutSeconds} s, waiting: ${error.message}${hint}`);
    }
    return true;
  };
  try {
    await retry(() => checkCluster(inputs, link, slaves), {
      timeoutMs: inputs.timeoutSeconds * 1000,
      intervalMs: pollMs,
      retryIf,
    });
    return { waitedSeconds: elapsedSeconds() };
  } catch (error) {
    throw new Error(
      `the cluster is not ready after ${inputs.timeoutSeconds} s: ${(error as Error).message}${logHint(error)}`,
    );
  } finally {
    link.close();
  }
}

/** A working cluster does not prove that a recreated core machine has rejoined the quorum. */
async function waitUntilInSync({ core, timeoutSeconds }: ClusterReadyInputs, progress: Progress): Promise<void> {
  await waitUntilStable(
    () => quorumProblems({ core }),
    timeoutSeconds * 1000,
    (wrong) => progress(`waiting for the core to be in sync: ${wrong}`),
  ).catch((error: Error) => {
    throw new Error(
      `the core is not in sync after ${timeoutSeconds} s: ${error.message}. For details, run: drover status`,
    );
  });
}

/** Completes when the whole cluster responds, so that its dependents find a working cluster. */
export const clusterReady: ResourceHandler<ClusterReadyInputs, ClusterReadyOutputs> = {
  changed: (olds, news) =>
    JSON.stringify([olds.machineIds, olds.triggers, olds.slaves, olds.slaveCount, olds.chronos]) !==
    JSON.stringify([news.machineIds, news.triggers, news.slaves, news.slaveCount, news.chronos]),
  create: (news, progress) => waitReady(news, [], progress),
  async update(olds, news, progress) {
    const ready = await waitReady(news, olds.slaves, progress);
    if (String(olds.machineIds) !== String(news.machineIds)) await waitUntilInSync(news, progress);
    return ready;
  },
};
