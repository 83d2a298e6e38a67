import type { Environment } from "../../stacks/environment";
import { modelOf } from "../clouds";
import type { CloudMachine } from "../clouds/cloud";
import { type Resource, record, records, text, texts } from "../resource";

/** A machine with its role in the cluster. */
export interface Machine extends CloudMachine {
  resource: Resource;
  role: "core" | "slave" | "bastion" | "other";
}

/** The tag, label or metadata `drover.part`: which part of the cluster a resource is. */
export function partOf({ inputs }: Resource): string | undefined {
  const key = "drover.part";
  const label = records(inputs.labels).find(({ label }) => label === key);
  const word = texts(inputs.tags).find((tag) => tag.startsWith(`${key}=`));
  return (
    text(label?.value) ??
    text(record(inputs.tags)[key]) ??
    text(record(inputs.metadata)[key]) ??
    word?.slice(key.length + 1)
  );
}

/** A part is either a host name, or a name that a role shares, such as "core" or "pool-slave". */
function roleOf(resource: Resource, { core, slaves }: Environment): Machine["role"] {
  const names = [partOf(resource) ?? "", resource.name];
  const is = (all: readonly { hostname: string }[]) => all.some(({ hostname }) => names.includes(hostname));
  if (names.includes("core") || is(core)) return "core";
  if (names.includes("bastion")) return "bastion";
  return is(slaves) || names.some((name) => /^(pool|slave)-/.test(name)) ? "slave" : "other";
}

/** Undefined if the resource is not a machine. */
export function machineOf(resource: Resource, environment: Environment): Machine | undefined {
  const machine = modelOf(resource)?.machine(resource);
  return machine && { ...machine, resource, role: roleOf(resource, environment) };
}

/** The machines among the resources. */
export function machines(resources: readonly Resource[], environment: Environment): Machine[] {
  return resources.flatMap((resource) => machineOf(resource, environment) ?? []);
}
