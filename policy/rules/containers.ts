import { type Container, containersOf } from "../model/container";
import type { Facts, ResourceRule } from "../rule";

/** A rule that checks each container. */
function containerRule(
  rule: Pick<ResourceRule, "name" | "description" | "level">,
  wrong: (container: Container, facts: Facts) => string | undefined,
): ResourceRule {
  return {
    ...rule,
    resource: (resource, facts) =>
      containersOf(resource, facts.environment).flatMap((container) => wrong(container, facts) ?? []),
  };
}

/** Several services share a machine; one without limits starves the others. */
export const containerLimits = containerRule(
  { name: "container-limits", description: "Every container has memory and CPU limits.", level: "mandatory" },
  ({ name, memoryMb, cpus }) => {
    const missing = [...(memoryMb > 0 ? [] : ["memory"]), ...(cpus > 0 ? [] : ["CPU"])];
    return missing.length > 0 ? `container ${name} has no limit of ${missing.join(" and ")}` : undefined;
  },
);

/** Docker does not restart an `on-failure` container after a reboot. */
export const containerRestart = containerRule(
  { name: "container-restart", description: "Every container restarts after a reboot.", level: "mandatory" },
  ({ name, once, survivesReboot }) =>
    once || survivesReboot
      ? undefined
      : `container ${name} does not restart after a reboot: its restart policy must be always or unless-stopped`,
);

/** Unbounded logs fill the disk. */
export const containerLogs = containerRule(
  { name: "container-logs", description: "Every container's logs are bounded.", level: "mandatory" },
  ({ name, boundedLogs }) =>
    boundedLogs ? undefined : `container ${name} has unbounded logs: set the driver json-file or local and max-size`,
);

/** The volume driver asks Docker which containers use a volume. It is root on its slave with or without the socket. */
const volumeDriver = "volumes";

/** Access to the Docker socket is root access to the machine. */
export const dockerSocket = containerRule(
  {
    name: "docker-socket",
    description: "Only listed containers reach the machine's Docker engine.",
    level: "mandatory",
  },
  ({ name, hostPaths }, { environment }) => {
    const path = hostPaths.find((host) => /\/docker\.sock$/.test(host) || ["/", "/run", "/var/run"].includes(host));
    return path === undefined || [volumeDriver, ...environment.policy.dockerSocket].includes(name)
      ? undefined
      : `container ${name} reaches the Docker engine by ${path}: list it in drover:policy.dockerSocket if it must`;
  },
);

export const privileged = containerRule(
  { name: "privileged", description: "Only listed containers are privileged.", level: "mandatory" },
  ({ name, privileged: everything, capabilities }, { environment }) => {
    const all = everything || capabilities.some((capability) => /^(CAP_)?ALL$/.test(capability));
    return all && !environment.policy.privileged.includes(name)
      ? `container ${name} is privileged: list it in drover:policy.privileged if it must be`
      : undefined;
  },
);

/** Limits what an attacker can do after compromising a service. */
export const confined = containerRule(
  {
    name: "confined",
    description: "Services have a read-only root and listed capabilities. Only listed services run as root.",
    level: "mandatory",
  },
  ({ name, emulatesCloud, user, readOnly, dropped, securityOptions }, { environment }) => {
    if (emulatesCloud) return undefined;
    const isRoot = /^(root|0*)(:|$)/.test(user);
    const needs = Object.entries({
      "a read-only root": readOnly,
      "all capabilities dropped except the listed ones": dropped.includes("ALL"),
      "no-new-privileges": securityOptions.some((option) => /^no-new-privileges([:=]true)?$/.test(option)),
      "a user other than root, or its name in drover:policy.root": !isRoot || environment.policy.root.includes(name),
    }).flatMap(([what, has]) => (has ? [] : what));
    return needs.length > 0 ? `container ${name} needs ${needs.join("; ")}` : undefined;
  },
);
