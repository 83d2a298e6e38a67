import type { Environment } from "../../stacks/environment";
import { type Resource, record, records, text, texts, unknown } from "../resource";
import { type Configuration, configurationOf, daemonConfig, unitContainers } from "./files";
import { machineOf, partOf } from "./machine";

/** A container that Pulumi starts on a core machine, or systemd on any machine. */
export interface Container {
  name: string;
  /** Undefined while it is unknown. */
  image?: string;
  memoryMb: number;
  cpus: number;
  /** Whether it restarts after a reboot. */
  survivesReboot: boolean;
  /** Whether it runs once and exits. */
  once: boolean;
  boundedLogs: boolean;
  privileged: boolean;
  capabilities: readonly string[];
  /** The dropped capabilities. */
  dropped: readonly string[];
  securityOptions: readonly string[];
  readOnly: boolean;
  /** Empty for the image's default user, which may be root. */
  user: string;
  /** Whether it emulates a cloud service on Docker: the load balancer, or filling a machine's disk. */
  emulatesCloud: boolean;
  /** The host paths that it mounts. */
  hostPaths: readonly string[];
  /** NAME=value */
  variables: readonly string[];
  command: readonly string[];
}

/** "256m", "1g", "1048576" in MB; 0 when there is no limit. */
function megabytes(size: string): number {
  const [, number, unit = "b"] = /^(\d+)([bkmg]?)$/i.exec(size) ?? [];
  return number ? Number(number) / { b: 1e6, k: 1e3, m: 1, g: 1e-3 }[unit.toLowerCase() as "b" | "k" | "m" | "g"] : 0;
}

function isBounded(driver: unknown, options: unknown): boolean {
  const size = text(record(options)["max-size"]);
  return ["json-file", "local"].includes(text(driver) ?? "") && size !== undefined && size !== "-1";
}

/** A container that Pulumi creates. */
function declared(resource: Resource): Container {
  const { inputs } = resource;
  const capabilities = record(inputs.capabilities);
  return {
    name: text(inputs.name) ?? "",
    image: text(inputs.image),
    memoryMb: Number(inputs.memory ?? 0),
    cpus: inputs.cpus === unknown ? 0 : Number(inputs.cpus ?? 0),
    survivesReboot: ["always", "unless-stopped"].includes(text(inputs.restart) ?? ""),
    once: inputs.mustRun === false,
    boundedLogs: isBounded(inputs.logDriver, inputs.logOpts),
    privileged: inputs.privileged === true,
    capabilities: texts(capabilities.adds),
    dropped: texts(capabilities.drops),
    securityOptions: texts(inputs.securityOpts),
    readOnly: inputs.readOnly === true,
    user: text(inputs.user) ?? "",
    emulatesCloud: partOf(resource) === "front-door" || (inputs.mustRun === false && inputs.networkMode === "none"),
    hostPaths: [
      ...records(inputs.volumes).flatMap(({ hostPath }) => text(hostPath) ?? []),
      ...records(inputs.mounts).flatMap(({ type, source }) => (type === "bind" ? (text(source) ?? []) : [])),
    ],
    variables: texts(inputs.envs),
    command: texts(inputs.command),
  };
}

/** The resource itself if it is a container, or those that a configuration or a machine's user data starts. */
export function containersOf(resource: Resource, environment: Environment): Container[] {
  const configuration = configurationOf(resource);
  if (configuration) return startedByUnits(configuration);
  const machine = machineOf(resource, environment);
  if (machine) return startedByUnits({ files: machine.userData?.files ?? [], isComplete: true });
  return resource.type === "docker:index/container:Container" ? [declared(resource)] : [];
}

function startedByUnits({ files, isComplete }: Configuration): Container[] {
  const daemon = daemonConfig(files);
  // The daemon's settings may be in a part that only the update knows.
  const logs = daemon ? isBounded(daemon["log-driver"], daemon["log-opts"]) : !isComplete;
  return unitContainers(files).map(({ name, image, options }) => {
    const values = (...names: string[]) => names.flatMap((option) => options.get(option) ?? []);
    return {
      name,
      image,
      memoryMb: megabytes(values("--memory", "-m")[0] ?? ""),
      cpus: Number(values("--cpus")[0] ?? 0),
      // systemd starts the unit at every boot.
      survivesReboot: true,
      once: false,
      boundedLogs: logs,
      privileged: options.has("--privileged"),
      capabilities: values("--cap-add"),
      dropped: values("--cap-drop"),
      securityOptions: values("--security-opt"),
      readOnly: ["", "true"].includes(values("--read-only").at(-1) ?? "false"),
      user: values("--user", "-u").at(-1) ?? "",
      emulatesCloud: false,
      hostPaths: values("--volume", "-v").flatMap((volume) => volume.split(":")[0] ?? []),
      variables: values("--env", "-e"),
      command: [],
    };
  });
}
