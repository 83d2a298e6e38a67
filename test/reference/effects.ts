import { coreServices, type Effect, effects, type MachineAction, roles } from "../../stacks/effects";
import { imageNames, optionalImageNames, serviceNames } from "../../stacks/settings/services";
import type { Schema } from "./settings";

const images = [...imageNames, ...optionalImageNames];

/** Sections that only hold other keys: they always exist, or their cloud requires them. */
const isHolder = (path: string, { properties, default: value }: Schema): boolean =>
  ["azure", "azure.image", "openstack", "ownMachines", "limits"].includes(path) ||
  (properties !== undefined && value !== undefined);

/** The keys that stacks/effects.ts needs for a setting. */
export function effectKeys({ path, setting }: { path: string; setting: Schema }): string[] {
  if (path === "images") return images.map((name) => `images.${name}`);
  if (path.startsWith("limits.")) return serviceNames.map((name) => path.replace("<name>", name));
  return isHolder(path, setting) ? [] : [path];
}

const roleNames = { core: "Core", slave: "Slaves", bastion: "Bastion" };
const cloudNames = {
  docker: "On Docker",
  machines: "On existing servers",
  azure: "On Azure",
  openstack: "On OpenStack",
};
const reaches = {
  none: "None on machines",
  cloud: "Cloud resources only",
  newMachines: "New machines only",
  fixed: "Cannot change",
};

/** Such as "restart `edge`, `haproxy`; update files". */
function actionsText(actions: readonly MachineAction[]): string {
  const targets = new Map<string, Set<string>>();
  for (const action of actions) {
    const [, given = action, target] = /^((?!update).+) (\S+)$/.exec(action) ?? [];
    const isToggled = actions.includes(`start ${target}`) && actions.includes(`stop ${target}`);
    const verb = isToggled ? "start or stop" : given.replace(/^(add|remove)$/, "add or remove");
    targets.set(verb, new Set([...(targets.get(verb) ?? []), ...(target ? [target] : [])]));
  }
  const texts = [...targets].map(([verb, names]) => {
    const isAll = coreServices.every((name) => names.has(name));
    const listed = [...names].filter((name) => !(isAll && coreServices.includes(name))).map((name) => `\`${name}\``);
    return `${verb} ${[...(isAll ? ["all core services"] : []), ...listed].join(", ")}`.trim();
  });
  return texts.join("; ");
}

function sentences(effect: Effect): string[] {
  const [core, slave] = [actionsText(effect.core ?? []), actionsText(effect.slave ?? [])];
  const byRole = roles.flatMap((role) =>
    effect[role]?.length ? `${roleNames[role]}: ${actionsText(effect[role])}.` : [],
  );
  return [
    ...(core && core === slave ? [`Core and slaves: ${core}.`, ...byRole.slice(2)] : byRole),
    ...(effect.reach && byRole.length === 0 ? [`${reaches[effect.reach]}.`] : []),
    ...(effect.note ? [effect.note] : []),
  ];
}

function effectText(effect: Effect | undefined): string {
  if (!effect) return "";
  const usual = sentences(effect);
  const exceptions = Object.entries(effect.on ?? {}).map(([cloud, other]) => {
    const own = sentences(other).filter((sentence) => !usual.includes(sentence));
    return `<br>*${cloudNames[cloud as keyof typeof cloudNames]}:* ${own.join(" ")}`;
  });
  return usual.join(" ") + exceptions.join("");
}

export function effectCell(path: string): string {
  return /^(images$|limits\.)/.test(path) ? "[By service](#effects-by-service)" : effectText(effects[path]);
}

export function serviceRows(): string[][] {
  return [...new Set([...serviceNames, ...images])].sort().map((name) => {
    const keys = [`limits.${name}.memoryMb`, `limits.${name}.cpus`, `images.${name}`];
    return [`\`${name}\``, ...keys.map((key) => effectText(effects[key]))];
  });
}

export const effectsLegend = {
  introduction: `An effect is the most that a change does, with all features on. For a map or an optional section, it is the effect of adding or
removing an entry or the section. A line for one cloud lists only what differs there.

\`drover preview\` and \`pulumi preview\` print the effect on each machine, with the setting that causes it:

\`\`\`text
ops100, ops110, ops120: restart marathon (limits.marathon)
slave-000 to slave-049: restart haproxy (limits.haproxy)
slave-050: replace (pools.big.size)
\`\`\`

Where no changed setting explains an action, the cause is \`new images\`, or \`new Drover release or unfinished update\`. New content in a
file that a setting names, such as \`certificate.file\`, is reported as the latter too.`,
  rows: [
    ["update files", "Files change, and nothing restarts."],
    ["adjust", "Docker changes the running container."],
    ["reload", "The service reads its new files while it runs."],
    ["restart", "The service restarts, on one core machine or `maxUnavailable` slaves at a time. Tasks keep running."],
    ["drain and restart", "The machine is taken out of service for the restart. It keeps its disks."],
    ["replace", "The machine is deleted and created again. A core machine keeps its data disk."],
    [reaches.none, "No machine changes."],
    [reaches.cloud, "Networks, load balancers, disks or other resources change, but not the software on machines."],
    [reaches.newMachines, "Running machines keep the old value until `drover replace` recreates them."],
    [reaches.fixed, "The update is rejected, or needs permission to delete a disk."],
  ],
};
