import { setTimeout as delay } from "node:timers/promises";
import type { Progress } from "../../../operations/progress";
import { quorumProblems } from "../../../operations/quorum/health";
import { waitUntilStable } from "../../../operations/quorum/stability";
import {
  checkDns,
  checkLoadBalancer,
  checkSlaveProxies,
  chronosLeader,
  electedMaster,
  type FrontDoor,
  type Member,
  marathonLeader,
  NotReadyError,
  slavesRegistered,
  zooKeeperQuorum,
} from "../../../operations/ready/checks";
import { ClusterLink } from "../../../operations/ready/link";
import type { SshTarget } from "../../../operations/ssh/connection";
import { coreLogCommand, slaveLogCommand } from "../../../operations/ssh/log-command";
import { logHintAfterMs } from "../../../operations/ssh/wait-for-ssh";
import type { ResourceHandler } from "../server/resource";

export interface ClusterReadyInputs {
  core: SshTarget[];
  /** `core`: Chronos is a service of the core machines. */
  chronos: "core" | "marathon";
  /** Wanted slaves that have a name. */
  slaves: Member[];
  /** How many slaves there are to be, with those that nobody named. */
  slaveCount: number;
  /** Where the cloud upgrades slaves itself: the `drover_revision` attributes of upgraded agents. */
  revisions?: string[];
  frontDoor: FrontDoor;
  /** Of the core machines. */
  machineIds: string[];
  /** Anything else whose change means that the cluster has to be looked at again: ids of slaves and containers. */
  triggers: string[];
  timeoutSeconds: number;
}

export interface ClusterReadyOutputs {
  /** How long it took, in seconds. */
  waitedSeconds: number;
}

/** Time between two looks, and between two lines that say what is waited for. */
const pollMs = 500;
const sayEveryMs = 4_000;

/** One look at everything, in the order in which things come up. Throws {@link NotReadyError} at the first that is missing. */
async function look(inputs: ClusterReadyInputs, link: ClusterLink): Promise<void> {
  const core: Member[] = inputs.core;
  await zooKeeperQuorum(link.dial, core);
  const leader = await electedMaster(link.dial, core);
  await marathonLeader(link.dial, core);
  if (inputs.chronos === "core") await chronosLeader(link.dial, core);
  const slaves = await slavesRegistered(link.dial, leader, inputs.slaves, inputs.slaveCount, inputs.revisions);
  await checkSlaveProxies(link.dial, slaves);
  await checkDns(link.dial, core, inputs.frontDoor.domain);
  await checkLoadBalancer(inputs.frontDoor);
}

/** The command that shows the log of what a check is about. */
function logCommand({ hostname, container }: NotReadyError, { core, slaves }: ClusterReadyInputs): string {
  const [first] = core;
  const target = { stack: first?.stack ?? "", hostname: hostname ?? first?.hostname ?? "" };
  const isSlave = slaves.some((slave) => slave.hostname === target.hostname);
  return isSlave ? slaveLogCommand(target, container) : coreLogCommand(target, container);
}

async function waitReady(inputs: ClusterReadyInputs, progress: Progress): Promise<ClusterReadyOutputs> {
  const started = Date.now();
  const link = new ClusterLink(inputs.core);
  let said = 0;
  let waitsFor = { text: "", sinceMs: started };
  try {
    for (;;) {
      try {
        await look(inputs, link);
        return { waitedSeconds: Math.round((Date.now() - started) / 1000) };
      } catch (problem) {
        const error = problem as Error;
        const waited = (Date.now() - started) / 1000;
        if (error.message !== waitsFor.text) waitsFor = { text: error.message, sinceMs: Date.now() };
        const log = error instanceof NotReadyError ? `. Its log: ${logCommand(error, inputs)}` : "";
        if (waited > inputs.timeoutSeconds) {
          throw new Error(`the cluster is not ready after ${inputs.timeoutSeconds} s: ${error.message}${log}`);
        }
        if (Date.now() - said > sayEveryMs) {
          said = Date.now();
          const isLong = Date.now() - waitsFor.sinceMs > logHintAfterMs;
          const more = isLong ? log : "";
          progress(`${Math.round(waited)} s of ${inputs.timeoutSeconds} s, waiting: ${error.message}${more}`);
        }
        await delay(pollMs);
      }
    }
  } finally {
    link.close();
  }
}

/** One look says that the cluster works, not that a core machine which was made again has its votes back. */
async function waitInStep({ core, timeoutSeconds }: ClusterReadyInputs, progress: Progress): Promise<void> {
  await waitUntilStable(
    () => quorumProblems({ core }),
    timeoutSeconds * 1000,
    (wrong) => progress(`waiting for the core to be in step: ${wrong}`),
  ).catch((error: Error) => {
    throw new Error(
      `the core is not in step after ${timeoutSeconds} s: ${error.message}. \`drover status\` tells more`,
    );
  });
}

/** Is made, or updated, when the whole cluster answers: what depends on it finds a cluster that works. */
export const clusterReady: ResourceHandler<ClusterReadyInputs, ClusterReadyOutputs> = {
  changed: (olds, news) =>
    JSON.stringify([olds.machineIds, olds.triggers, olds.slaves, olds.slaveCount, olds.chronos, olds.revisions]) !==
    JSON.stringify([news.machineIds, news.triggers, news.slaves, news.slaveCount, news.chronos, news.revisions]),
  create: waitReady,
  async update(olds, news, progress) {
    const ready = await waitReady(news, progress);
    if (String(olds.machineIds) !== String(news.machineIds)) await waitInStep(news, progress);
    return ready;
  },
};
