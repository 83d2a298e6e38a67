import { type Fields, isFields, type Note, type Path } from "@drover/lib/definitions/problem";
import type { Workload } from "@drover/lib/definitions/workloads";
import { rolesFor } from "@drover/lib/marathon/model/roles";
import type { MarathonRules } from "../apps/complete";

const objectsIn = (list: unknown): Fields[] => (Array.isArray(list) ? list.filter(isFields) : []);
const objectIn = (value: unknown): Fields => (isFields(value) ? value : {});

/** The overlay networks that every DC/OS cluster has. */
const isOverlay = (name: unknown): boolean => name === "dcos" || name === "dcos6";

/** Adapts an app or pod from DC/OS or another Marathon to Drover, and notes what needs attention. */
export function rewrite(
  workload: Workload,
  rules: MarathonRules,
): { value: Fields; rewritten: Note[]; warnings: Note[] } {
  const { kind, id } = workload;
  const value = structuredClone(workload.value);
  const rewritten: Note[] = [];
  const warnings: Note[] = [];
  if (kind !== "app" && kind !== "pod") return { value, rewritten, warnings };
  const changed = (path: Path, message: string): void => void rewritten.push({ path, message });
  const warn = (path: Path, message: string): void => void warnings.push({ path, message });

  const { initial, allowed } = rolesFor(id, rules.groups, rules.role);
  if (typeof value.role === "string" && !allowed.includes(value.role)) {
    changed(["role"], `removed ${value.role}, which Drover does not have`);
    delete value.role;
  }
  const placementPath = kind === "pod" ? ["scheduling", "placement"] : [];
  const placement = kind === "pod" ? objectIn(objectIn(value.scheduling).placement) : value;
  const accepted = Array.isArray(placement.acceptedResourceRoles) ? placement.acceptedResourceRoles : [];
  const foreign = accepted.filter((role) => role !== "*" && role !== (value.role ?? initial));
  if (foreign.length > 0) {
    changed(
      [...placementPath, "acceptedResourceRoles"],
      `removed ${foreign.join(", ")}: the tasks may run on any slave`,
    );
    delete placement.acceptedResourceRoles;
  }
  for (const [index, constraint] of (Array.isArray(placement.constraints) ? placement.constraints : []).entries()) {
    const [field, operator, operand] = Array.isArray(constraint)
      ? constraint
      : [constraint.fieldName, constraint.operator, constraint.value];
    if (operand && /^(LIKE|IS|CLUSTER)$/i.test(operator))
      warn([...placementPath, "constraints", index], `needs a slave whose ${field} matches ${operand}`);
  }

  const container = objectIn(value.container);
  const ports = [
    ...objectsIn(container.portMappings),
    ...objectsIn(objectIn(container.docker).portMappings),
    ...objectsIn(value.containers).flatMap(({ endpoints }) => objectsIn(endpoints)),
  ];
  const networks = objectsIn(value.networks);
  const names = [...networks.map(({ name }) => name), objectIn(value.ipAddress).networkName].filter(Boolean);
  if (networks.length > 0 && networks.every(({ name }) => isOverlay(name))) {
    value.networks = [{ mode: "container/bridge" }];
    for (const port of ports) {
      port.hostPort ??= 0;
      delete port.networkNames;
    }
    changed(["networks"], "replaced the DC/OS overlay with bridge networking and dynamic host ports");
  } else if (names.length > 0) warn(["networks"], `needs the Docker network ${names.join(", ")} on every slave`);

  for (const [index, { hostPath, external, persistent }] of objectsIn(container.volumes).entries()) {
    const path = ["container", "volumes", index];
    if (external || persistent) warn(path, "the volume's data is not copied");
    else if (String(hostPath).startsWith("/")) warn(path, `needs ${hostPath} on every slave`);
  }

  // Marathon-lb serves only apps with this label, whereas Drover serves every app without it publicly.
  const hasPorts = ports.length > 0 || objectsIn(value.portDefinitions).length > 0 || String(value.ports ?? "") !== "";
  if (kind === "app" && hasPorts && !objectIn(value.labels).HAPROXY_GROUP) {
    value.labels = { ...objectIn(value.labels), HAPROXY_GROUP: "internal" };
    changed(["labels", "HAPROXY_GROUP"], "set to internal. Without the label, Drover would publish the app");
  }
  return { value, rewritten, warnings };
}
