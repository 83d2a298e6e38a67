import { MesosOperator } from "@drover/lib/mesos/operator";
import { ClusterLink } from "@drover/lib/remote/link";
import type { SshConnection, SshTarget } from "@drover/lib/ssh/connection";
import { hostKeyAlias, memberInstance } from "@drover/lib/ssh/known-hosts";
import type { Operation } from "../../../operations/operation";
import type { Progress } from "../../../operations/progress";
import type { Environment } from "../../../stacks/environment";
import { fetchUnit, poolConfigName } from "../../../templates/machine/catch-up";
import type { ConfigPart } from "../../../templates/machine/config";
import { accessPart } from "../../../templates/machine/ssh";
import type { Configuration } from "../machine-config/archive";
import { bastionGate, coreGate, slaveGate } from "../machine-config/health-gates";
import { booted, MachineConfigurator } from "../machine-config/machine";
import { publish, withdraw } from "../machine-config/publish";
import { type HealthGate, Rollout } from "../machine-config/rollout";
import { changedParts, type Summary, summarize } from "../machine-config/summary";
import type { CoreRoutes } from "../quorum/core-routes";
import type { ResourceHandler } from "../server/resource";
import { hasUnknown } from "../server/values";
import { waitForSsh } from "../ssh/wait-for-ssh";
import { downAfterSeconds } from "./slaves-check";

export interface MachineConfigInputs {
  role: "core" | "slave" | "bastion";
  machine: SshTarget;
  /** Changes when the machine is replaced. */
  machineId: string;
  parts: ConfigPart[];
  /** For a slave. A core machine must not depend on the others, which may be waiting for it to be replaced. */
  core?: SshTarget[];
  /** For a core machine: the shared volume's name, if it is replicated. */
  volume?: string;
  /** The command that shows the machine's boot log. */
  bootLog: string;
}

export interface PoolConfigInputs {
  /** The pool, whose scale set names its members after it. */
  pool: string;
  parts: ConfigPart[];
  core: SshTarget[];
  /** False until the scale set has been created. Mesos may not run then. */
  exists: boolean;
  /** Its new members start with the configuration of release 0.2.0 and fetch none, so every update checks all members. */
  hasEarlierModel: boolean;
  /** Change when a core machine is replaced, which may lose its copy. */
  machineIds: string[];
}

export interface ConfigOutputs {
  summary: Summary;
  serial: number;
  /** The machines that were unreachable. They fetch the configuration when they return, or get it from the next update. */
  behind: string[];
  /** Empty, because the state would otherwise hold them twice. */
  parts: ConfigPart[];
  core: SshTarget[];
}

export interface TidyInputs {
  machines: SshTarget[];
  /** Their names with the serial numbers of their configurations. */
  serials: string[];
}

/** What an SSH error says when no server answers. A rejected key or login is not that. */
const isDown = ({ message }: Error): boolean =>
  /ECONN|EHOST|ENETUNREACH|[Tt]imed out|was refused|closed the connection/.test(message);

/** Images that are in no registry. */
const localImages = (parts: readonly ConfigPart[]): string[] =>
  parts.flatMap(({ images = [] }) => images).filter((image) => image.startsWith("drover/"));

function environmentOf(operation: Operation | undefined): Environment {
  if (operation?.kind !== "update") throw new Error("a machine can be configured only by the program that declares it");
  return operation.environment;
}

function configurationOf(parts: ConfigPart[], { core }: Environment, olds?: ConfigOutputs): Configuration {
  // The clock orders configurations whose resource was recreated.
  return { parts, serial: Math.max(Date.now(), (olds?.serial ?? 0) + 1), neighbour: core[0]?.address ?? "" };
}

function outputsOf({ parts, serial }: Configuration, behind: string[]): ConfigOutputs {
  return { summary: summarize(parts), serial, behind, parts: [], core: [] };
}

function isOutdated(olds: ConfigOutputs, parts: ConfigPart[]): boolean {
  return olds.behind.length > 0 || hasUnknown(parts) || changedParts(olds.summary, summarize(parts)).length > 0;
}

/**
 * Connects to a slave that has been configured before.
 * @returns undefined if it is down, unless a rotation would then lock it out
 */
async function connectUnlessDown(
  slave: SshTarget,
  bootLog: string,
  isRotation: boolean,
  progress: Progress,
): Promise<SshConnection | undefined> {
  const probe = { command: "true", label: "a shell" };
  return waitForSsh(slave, probe, bootLog, downAfterSeconds, progress).catch((error: Error) => {
    if (isRotation || !isDown(error)) throw error;
    progress(`${slave.hostname} is unreachable. It fetches its configuration when it returns`, "warning");
    return undefined;
  });
}

const rotates = (olds: ConfigOutputs | undefined, parts: ConfigPart[]): boolean =>
  olds !== undefined && changedParts(olds.summary, summarize(parts)).includes(accessPart);

/** The resources that configure machines in one run. Their machines take turns. */
export function configHandlers(routes: CoreRoutes): {
  machineConfig: ResourceHandler<MachineConfigInputs, ConfigOutputs>;
  poolConfig: ResourceHandler<PoolConfigInputs, ConfigOutputs>;
} {
  const rollouts = new Map<MachineConfigInputs["role"], Rollout>();
  const rolloutOf = (role: MachineConfigInputs["role"], { maxUnavailable }: Environment): Rollout => {
    const rollout = rollouts.get(role) ?? new Rollout(role === "slave" ? maxUnavailable : 1);
    rollouts.set(role, rollout);
    return rollout;
  };

  function gateOf(
    inputs: MachineConfigInputs,
    machine: MachineConfigurator,
    environment: Environment,
    progress: Progress,
  ): HealthGate {
    const { role, core = [], volume } = inputs;
    if (role === "bastion") return bastionGate;
    if (role === "slave") return slaveGate(machine, { environment, core, slaves: environment.slaves }, progress);
    const quorum = () => ({ core: routes.with([inputs.machine]), members: environment.core, volume });
    return coreGate(machine, quorum, environment.readyTimeoutSeconds, progress);
  }

  async function configureMachine(
    olds: (MachineConfigInputs & ConfigOutputs) | undefined,
    news: MachineConfigInputs,
    progress: Progress,
    operation?: Operation,
  ): Promise<ConfigOutputs> {
    const environment = environmentOf(operation);
    const { role, machine: target, parts, core = [], bootLog } = news;
    const { readyTimeoutSeconds } = environment;
    const configuration = configurationOf(parts, environment, olds);
    if (role === "slave" && olds?.machineId === news.machineId) {
      const connection = await connectUnlessDown(target, bootLog, rotates(olds, parts), progress);
      connection?.close();
      if (!connection) {
        await publish(core, target.hostname, configuration);
        return outputsOf(configuration, [target.hostname]);
      }
    }
    const connection = await waitForSsh(target, booted, bootLog, readyTimeoutSeconds, progress);
    const machine = new MachineConfigurator(target, readyTimeoutSeconds, progress, connection);
    const gate = gateOf(news, machine, environment, progress);
    await rolloutOf(role, environment).configure(machine, configuration, localImages(parts), gate, progress);
    if (olds?.behind.length) await withdraw(core, target.hostname);
    return outputsOf(configuration, []);
  }

  /** Running members get the configuration first, so that one which fails its health gate is never published. */
  async function configurePool(
    olds: ConfigOutputs | undefined,
    { pool, parts, core, exists, hasEarlierModel }: PoolConfigInputs,
    progress: Progress,
    operation?: Operation,
  ): Promise<ConfigOutputs> {
    const environment = environmentOf(operation);
    const configuration = configurationOf(parts, environment, olds);
    if (hasEarlierModel) {
      const advice = "To change that, set a newer machine image with Debian 13, which replaces all members";
      progress(`new members of the pool ${pool} run Drover 0.2.0 until the next update. ${advice}`, "warning");
    }
    // Also the members that a new model replaces, because Azure keeps them without an error when it lacks quota.
    const slaves = exists ? await registeredSlaves(core) : [];
    const members = slaves.filter(({ hostname }) => hostname.slice(0, -memberSuffixLength) === `${pool}-`);
    const behind: string[] = [];
    const configure = async (member: SshTarget) => {
      const report: Progress = (text, level) =>
        progress(text.startsWith(member.hostname) ? text : `${member.hostname}: ${text}`, level);
      const log = `drover ssh ${member.stack}/${member.hostname} sudo journalctl -u ${fetchUnit}`;
      // A rotation changes the model too, which replaces a member that was down.
      const connection = await connectUnlessDown(member, log, false, report);
      if (!connection) return void behind.push(member.hostname);
      const machine = new MachineConfigurator(member, environment.readyTimeoutSeconds, report, connection);
      const gate = slaveGate(machine, { environment, core, slaves }, report);
      await rolloutOf("slave", environment).configure(machine, configuration, [], gate, report);
    };
    const failures = (await Promise.allSettled(members.map(configure))).filter((each) => each.status === "rejected");
    const reasons = failures.map(({ reason }) => (reason as Error).message);
    if (reasons.length > 0) throw new Error(reasons.join("\n"));
    await publish(core, poolConfigName(pool), configuration);
    return outputsOf(configuration, behind);
  }

  return {
    machineConfig: {
      changed: (olds, news) => olds.machineId !== news.machineId || isOutdated(olds, news.parts),
      create: (...args) => configureMachine(undefined, ...args),
      update: configureMachine,
      repeatsFailedUpdate: true,
      // A published configuration has secrets. When the whole cluster is deleted, there are no routes.
      remove: async ({ behind, machine }) =>
        behind.length > 0 ? withdraw(routes.with([]), machine.hostname) : undefined,
    },
    poolConfig: {
      changed: (olds, news) =>
        news.hasEarlierModel || String(olds.machineIds) !== String(news.machineIds) || isOutdated(olds, news.parts),
      create: (...args) => configurePool(undefined, ...args),
      update: configurePool,
      repeatsFailedUpdate: true,
      remove: ({ pool }) => withdraw(routes.with([]), poolConfigName(pool)),
    },
  };
}

/** Azure names a scale set's members by its prefix and six base-36 digits. */
const memberSuffixLength = 6;

/** The registered slaves. They are reached like the core machines. */
async function registeredSlaves(core: readonly SshTarget[]): Promise<SshTarget[]> {
  const link = new ClusterLink(core);
  const agents = await new MesosOperator(link.dial, core).registeredAgents().finally(() => link.close());
  return agents.map(({ id, address, attributes }) => {
    const attribute = (wanted: string) => attributes.find(({ name }) => name === wanted)?.text?.value;
    const hostname = attribute("drover_machine") ?? attribute("machine") ?? address;
    return { ...(core[0] as SshTarget), hostname, address, hostKeyAlias: hostKeyAlias(hostname, memberInstance(id)) };
  });
}

/** @param tidied the entries of `serials` that an earlier update has handled */
async function tidy(
  { machines, serials }: TidyInputs,
  tidied: ReadonlySet<string>,
  progress: Progress,
): Promise<object> {
  const queue = machines.filter((_, index) => !tidied.has(serials[index] ?? ""));
  const work = async () => {
    for (let target = queue.shift(); target; target = queue.shift()) {
      const machine = new MachineConfigurator(target, 120, progress);
      // What stays is only wasted space, and the next update tries again.
      await machine.tidy().catch(({ message }: Error) => progress(`${machine.target.hostname}: ${message}`));
      machine.close();
    }
  };
  await Promise.all(Array.from({ length: 16 }, work));
  return { machines: [] };
}

/** Removes old images and files from the machines. It comes last, because services use them until they are replaced. */
export const machinesTidy: ResourceHandler<TidyInputs, object> = {
  changed: (olds, news) => String(olds.serials) !== String(news.serials),
  create: (news, progress) => tidy(news, new Set(), progress),
  update: (olds, news, progress) => tidy(news, new Set(olds.serials), progress),
};
