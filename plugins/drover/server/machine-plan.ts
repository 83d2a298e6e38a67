import { type ChangedSetting, changedSettings } from "../../../stacks/changed-settings";
import { cloudFacts } from "../../../stacks/clouds";
import { type ClusterSettings, parseUrn } from "../../../stacks/cluster-resources";
import { coreServices, effectOn, type MachineAction, type Role } from "../../../stacks/effects";
import type { Environment, PlannedPool } from "../../../stacks/environment";
import { firstPool } from "../../../stacks/pools";
import { environmentOfSettings } from "../../../stacks/reader";
import type { ConfigPart } from "../../../templates/machine/config";
import { changedParts, type Summary, summarize, unitChanges } from "../machine-config/summary";
import type { GateInputs } from "../resources/gate";
import type { ConfigOutputs, MachineConfigInputs, PoolConfigInputs } from "../resources/machine-config";
import { hasUnknown } from "./values";

/** A machine, or the members of a scale set. */
interface Subject {
  machine: string;
  role: Role;
  pool?: PlannedPool;
}

/** One thing that an update does to a machine. */
export interface MachineChange {
  machine: string;
  role: Role;
  action: MachineAction | "update in place" | "may change";
  /** The keys of the settings that cause it, or another reason. Empty if the recorded settings are unreadable. */
  causes: string[];
}

/** Pulumi's request to compare a resource. */
export interface Diff {
  type: string;
  olds: object;
  news: object;
  /** False if the program has not registered the resource yet. Pulumi then asks because it is replacing a dependency. */
  isChecked: boolean;
}

const newImages = "new images";
const newRelease = "new Drover release";

/** The state records the settings first, so an update that is resumed has no changed ones either. */
const otherCause = `${newRelease} or unfinished update`;

/** Parts that only supply the core services' containers. Their gates report those. */
const isForContainers = (part: string): boolean => part === "images" || part.endsWith("-container");

/** Tells what one update does to a cluster's machines, and which settings cause it. */
export class MachinePlan {
  private readonly environment: Environment;
  private readonly former: Environment | undefined;
  private readonly changed: ChangedSetting[];
  private readonly isComparable: boolean;
  /** The pool of each slave. */
  private readonly pools: Map<string, PlannedPool>;
  /** The recorded resources, as `type::name`. */
  private readonly recorded: Set<string>;
  /** Pulumi may compare a resource twice. */
  private readonly reported = new Set<string>();
  /** The core machines that get new images. */
  private readonly withNewImages = new Set<string>();
  /** The machines whose configuration is not fully known in this preview. */
  private readonly uncertain = new Set<string>();

  /** @param before undefined if the state has no settings */
  constructor(wanted: ClusterSettings, before: ClusterSettings | undefined, resources: readonly { urn: string }[]) {
    this.environment = environmentOfSettings(wanted);
    const isEncrypted = Object.keys(before?.config ?? {}).some((key) => !key.startsWith("drover:"));
    this.former = before && !isEncrypted ? validEnvironment(before) : undefined;
    this.changed = before && this.former ? changedSettings(before.config, wanted.config) : [];
    this.isComparable = !before || this.former !== undefined;
    const pools = [...(this.former?.pools ?? []), ...this.environment.pools];
    this.pools = new Map(pools.flatMap((pool) => pool.slaves.map(({ hostname }) => [hostname, pool] as const)));
    this.recorded = new Set(resources.map(({ urn }) => parseUrn(urn)).map(({ type, name }) => `${type}::${name}`));
  }

  /** The changes that no comparison of resources shows: machines that are added, removed, or configured for the first time. */
  start(): MachineChange[] {
    const { environment, former } = this;
    const [before, after] = [former ? this.subjectsOf(former) : undefined, this.subjectsOf(environment)];
    const missing = (these: typeof after, others: typeof after, action: MachineAction) =>
      [...these.values()].flatMap((each) => (others.has(each.machine) ? [] : this.report(each, action)));
    const isOld =
      this.recorded.has("drover:index:ClusterReady::ready") &&
      ![...this.recorded].some((key) => key.startsWith("drover:index:MachineConfig::"));
    const adopted = isOld ? [...after.values()].filter(({ machine }) => before?.has(machine) ?? true) : [];
    return [
      ...(before ? [...missing(after, before, "add"), ...missing(before, after, "remove"), ...this.scaling()] : []),
      ...adopted.flatMap((each) => this.report(each, "update in place", newRelease)),
    ];
  }

  /** The changes that a comparison shows, without those that were returned before. */
  diff({ type, olds, news, isChecked }: Diff): MachineChange[] {
    switch (type) {
      case "drover:index:MachineConfig":
        return this.machine(olds as MachineConfigInputs & ConfigOutputs, news as MachineConfigInputs, isChecked);
      case "drover:index:PoolConfig":
        return isChecked ? this.scaleSet(olds as PoolConfigInputs & ConfigOutputs, news as PoolConfigInputs) : [];
      case "drover:index:Gate":
        return this.container(olds as GateInputs, news as GateInputs);
      default:
        return [];
    }
  }

  private subjectsOf(environment: Environment): Map<string, Subject> {
    const slaves = cloudFacts(environment).slavesDrainThemselves ? [] : environment.slaves;
    return new Map(
      [...environment.core, ...slaves].map(({ hostname, role }) => [hostname, this.subject(hostname, role)]),
    );
  }

  private subject(machine: string, role: Role): Subject {
    return { machine, role, pool: this.pools.get(machine) };
  }

  /** The cloud names and picks the members that a scale set gains or loses. */
  private scaling(): MachineChange[] {
    const { environment, former = environment } = this;
    if (!cloudFacts(environment).slavesDrainThemselves) return [];
    const pools = new Map([...former.pools, ...environment.pools].map((pool) => [pool.name, pool]));
    return [...pools.values()].flatMap((pool) => {
      const sizeIn = (each: Environment) => each.pools.find(({ name }) => name === pool.name)?.slaves.length ?? 0;
      const gain = sizeIn(environment) - sizeIn(former);
      const machine = `${Math.abs(gain)} of pool ${pool.name}`;
      return gain === 0 ? [] : this.report({ machine, role: "slave", pool }, gain > 0 ? "add" : "remove");
    });
  }

  private machine(olds: MachineConfigInputs & ConfigOutputs, news: MachineConfigInputs, isChecked: boolean) {
    const subject = this.subject(olds.machine.hostname, olds.role);
    // After the check, an id is also unknown when the machine's resource is only updated, as for new tags.
    const isReplaced = hasUnknown(news.machineId) ? !isChecked : news.machineId !== olds.machineId;
    if (isReplaced) return this.report(subject, "replace", "requested, or unfinished update");
    if (!isChecked || this.isReplaced(subject)) return [];
    return [...this.configuration(subject, olds, news.parts), ...this.switchedServices(subject)];
  }

  /** A scale set belongs to the cloud's provider, so only the settings tell that its model changes. */
  private scaleSet(olds: PoolConfigInputs & ConfigOutputs, { parts }: PoolConfigInputs): MachineChange[] {
    const pool = this.environment.pools.find(({ name }) => name === olds.pool);
    if (!pool?.slaves.length) return [];
    const subject: Subject = { machine: `pool ${pool.name}`, role: "slave", pool };
    const isReplaced = this.causesOf(subject, "replace").length > 0;
    return isReplaced ? this.report(subject, "replace") : this.configuration(subject, olds, parts);
  }

  private configuration(subject: Subject, olds: ConfigOutputs, parts: ConfigPart[]): MachineChange[] {
    const { summary: before = {}, behind = [] } = olds;
    const known = Array.isArray(parts) ? parts.filter((part) => !hasUnknown(part)) : [];
    const isUncertain = hasUnknown(parts);
    // An unknown part has no name, so no part counts as removed.
    const after: Summary = { ...(isUncertain && before), ...summarize(known) };
    if (before.images?.digest !== after.images?.digest) this.withNewImages.add(subject.machine);
    if (isUncertain) this.uncertain.add(subject.machine);

    const names = changedParts(before, after).filter((name) => !isForContainers(name));
    const actionsIn = (name: string) => unitChanges(only(before, name), only(after, name));
    const hasNewImages = (name: string) => before[name]?.images !== after[name]?.images;
    const units = unitChanges(before, after).flatMap(({ method, unit }) => {
      const isImage = names.some((name) => hasNewImages(name) && after[name]?.units?.includes(unit));
      const verb = method === "drain" ? "drain and restart" : method;
      return this.report(subject, `${verb} ${unit.replace(/\.service$/, "")}`, isImage ? newImages : otherCause);
    });
    const silent = names.filter((name) => actionsIn(name).length === 0);
    const isImage = silent.some(hasNewImages) || this.withNewImages.has(subject.machine);
    return [
      ...units,
      ...(silent.length > 0 ? this.report(subject, "update files", isImage ? newImages : otherCause) : []),
      ...(isUncertain ? this.documented(subject) : []),
      ...(behind.length > 0 ? this.report(subject, "update in place", "it missed an earlier update") : []),
    ];
  }

  /** What the changed settings are documented to do, for parts that a preview does not know. */
  private documented(subject: Subject): MachineChange[] {
    const isDrained = (unit: string) => this.reported.has(`${subject.machine}: drain and restart ${unit}`);
    const actions = this.documentedActions(subject).filter((action) => {
      const [verb = "", target = ""] = action.split(" ");
      const isContainer = subject.role === "core" && coreServices.includes(target);
      return ["reload", "restart", "update"].includes(verb) && !isContainer && !isDrained(target);
    });
    const changes = actions.flatMap((action) => this.report(subject, action));
    if (this.withNewImages.has(subject.machine)) return [...changes, ...this.report(subject, "may change", newImages)];
    if (actions.length > 0) return changes;
    return this.report(subject, "may change", "its configuration has values that are known only in the update");
  }

  /** Pulumi compares no resource of a core service that is added or removed. */
  private switchedServices(subject: Subject): MachineChange[] {
    if (subject.role !== "core") return [];
    const documented = this.documentedActions(subject);
    return coreServices
      .filter((service) => documented.includes(`start ${service}`))
      .flatMap((service) => {
        const isRunning = this.recorded.has(`drover:index:Gate::${service}-${subject.machine}`);
        return this.report(subject, `${isRunning ? "stop" : "start"} ${service}`);
      });
  }

  private container({ machine, container, containerId }: GateInputs, news: GateInputs): MachineChange[] {
    const subject = this.subject(machine.hostname, "core");
    if (this.isReplaced(subject) || this.reported.has(`${subject.machine}: restart ${container}`)) return [];
    const [restart, adjust] = [`restart ${container}`, `adjust ${container}`] as const;
    const isDocumented = (action: string) => this.causesOf(subject, action).length > 0;
    // Without the cluster's keys, a preview compares no container, or replaces every one whose files are unknown.
    const isRecreated = this.uncertain.has(subject.machine) ? isDocumented(restart) : news.containerId !== containerId;
    if (isRecreated)
      return this.report(subject, restart, this.withNewImages.has(subject.machine) ? newImages : otherCause);
    return isDocumented(adjust) ? this.report(subject, adjust) : [];
  }

  private isReplaced({ machine }: Subject): boolean {
    return this.reported.has(`${machine}: replace`);
  }

  /** @param fallback the cause if no changed setting is documented to have this action */
  private report(subject: Subject, action: MachineChange["action"], fallback = otherCause): MachineChange[] {
    const { machine, role } = subject;
    const key = `${machine}: ${action}`;
    if (this.reported.has(key)) return [];
    this.reported.add(key);
    const settings = this.causesOf(subject, action);
    const other = this.isComparable || fallback === newImages ? [fallback] : [];
    return [{ machine, role, action, causes: settings.length > 0 ? settings : other }];
  }

  private causesOf(subject: Subject, action: string): string[] {
    const causes = this.changed.filter((setting) => this.actionsOf(setting, subject).some((each) => each === action));
    // A service's two limits count as one setting.
    return [...new Set(causes.map(({ path }) => (path[0] === "limits" ? path.slice(0, 2) : path).join(".")))];
  }

  private documentedActions(subject: Subject): MachineAction[] {
    return this.changed.flatMap((setting) => this.actionsOf(setting, subject));
  }

  private actionsOf({ path, effect }: ChangedSetting, { role, pool }: Subject): readonly MachineAction[] {
    const actions = effectOn(effect, this.environment.cloud)[role] ?? [];
    if (!pool) return actions;
    if (path[0] === "pools" || path[0] === "slaves") return (path[1] ?? firstPool) === pool.name ? actions : [];
    if (path.join(".") === "machines.slave.size") return pool.size ? [] : actions;
    // A scale set's model has only the first three core machines.
    const keepsModel = path[0] === "core" && Math.min(this.environment.core.length, this.former?.core.length ?? 0) >= 3;
    return keepsModel ? actions.filter((action) => action !== "replace") : actions;
  }
}

/** Undefined if this release rejects the recorded settings, which must not stop the update that corrects them. */
function validEnvironment(settings: ClusterSettings): Environment | undefined {
  try {
    return environmentOfSettings(settings);
  } catch {
    return undefined;
  }
}

function only(summary: Summary, name: string): Summary {
  const part = summary[name];
  return part ? { [name]: part } : {};
}

/** One line for each machine and cause: "slave-000: restart edge, restart haproxy (limits.haproxy)". */
export function linesOf(changes: readonly MachineChange[]): string[] {
  const groups = new Map<string, { machine: string; actions: string[]; why: string }>();
  for (const { machine, action, causes } of changes) {
    const why = causes.length > 0 ? ` (${causes.join(", ")})` : "";
    const group = groups.get(machine + why) ?? { machine, actions: [], why };
    group.actions.push(action);
    groups.set(machine + why, group);
  }
  return [...groups.values()].map(({ machine, actions, why }) => `${machine}: ${actions.join(", ")}${why}`);
}
