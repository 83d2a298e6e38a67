import type {
  AppDefinition,
  Container,
  HealthCheck,
  Network,
  PortDefinition,
  PortMapping,
  Residency,
  UnreachableStrategy,
  UpgradeStrategy,
  Volume,
} from "../types";
import type { NetworkedApp } from "./app-networking";
import type { RawPortMapping, RawVolume } from "./app-schema";
import { absoluteId, parentOf } from "./path-id";
import type { UnversionedApp } from "./run-spec";

export interface AppDefaults {
  /** `--mesos_role` */
  role: string;
}

/** Applies a partial update: omitted fields keep their current values. */
export function mergeUpdate(current: AppDefinition, update: NetworkedApp): NetworkedApp {
  const { version: _version, versionInfo: _info, ...kept } = current;
  const merged: NetworkedApp = { ...kept, ...update };
  // The port definitions of host mode must not become additional port mappings.
  if (!isHostNetwork(merged.networks) && update.portDefinitions === undefined) delete merged.portDefinitions;
  return merged;
}

/** Fills in Marathon's defaults. Dependencies are resolved relative to the app's group. */
export function completeApp(id: string, app: NetworkedApp, defaults: AppDefaults): UnversionedApp {
  const networks = app.networks?.length ? app.networks : [{ mode: "host" as const }];
  const isHost = isHostNetwork(networks);
  const container = completeContainer(app, networks);
  const isResident = container?.volumes.some((volume) => "persistent" in volume) ?? false;
  return {
    id,
    ...pick(app, ["cmd", "args", "acceptedResourceRoles", "taskKillGracePeriodSeconds", "resourceLimits", "tty"]),
    ...(app.user ? { user: app.user } : {}),
    env: app.env ?? {},
    ...(Object.keys(app.secrets ?? {}).length > 0 ? { secrets: app.secrets } : {}),
    labels: app.labels ?? {},
    instances: app.instances ?? 1,
    cpus: app.cpus ?? 1,
    mem: app.mem ?? 128,
    disk: app.disk ?? 0,
    gpus: app.gpus ?? 0,
    executor: app.executor ?? "",
    role: app.role ?? defaults.role,
    constraints: app.constraints ?? [],
    fetch: app.fetch ?? [],
    dependencies: (app.dependencies ?? []).map((each) => absoluteId(each, parentOf(id))),
    backoffSeconds: app.backoffSeconds ?? 1,
    backoffFactor: app.backoffFactor ?? 1.15,
    maxLaunchDelaySeconds: app.maxLaunchDelaySeconds ?? 300,
    ...(container ? { container } : {}),
    networks,
    ...(isHost ? { portDefinitions: completePortDefinitions(app.portDefinitions) } : {}),
    requirePorts: app.requirePorts ?? false,
    healthChecks: (app.healthChecks ?? []).map(completeHealthCheck),
    readinessChecks: app.readinessChecks ?? [],
    upgradeStrategy: completeUpgrade(app.upgradeStrategy, container),
    unreachableStrategy: completeUnreachable(app.unreachableStrategy, isResident),
    ...(isResident ? { residency: completeResidency(app.residency) } : {}),
    killSelection: app.killSelection ?? "YOUNGEST_FIRST",
  };
}

export function isHostNetwork(networks: readonly Network[] | undefined): boolean {
  return networks === undefined || networks.length === 0 || networks.some((network) => network.mode === "host");
}

function completeContainer(app: NetworkedApp, networks: Network[]): Container | undefined {
  const raw = app.container;
  if (raw === undefined) {
    // A command task in a container network has port mappings, too.
    return isHostNetwork(networks) ? undefined : { type: "MESOS", volumes: [], ...mappings(undefined, 0, networks) };
  }
  return {
    type: raw.type ?? "DOCKER",
    ...(raw.docker
      ? {
          docker: {
            image: raw.docker.image ?? "",
            privileged: raw.docker.privileged ?? false,
            forcePullImage: raw.docker.forcePullImage ?? false,
            parameters: raw.docker.parameters ?? [],
          },
        }
      : {}),
    volumes: (raw.volumes ?? []).map(completeVolume),
    ...mappings(raw.portMappings, app.portDefinitions?.length ?? 0, networks),
  };
}

function completeVolume({ containerPath, hostPath, mode, external, persistent }: RawVolume): Volume {
  if (external) return { containerPath, mode: mode ?? "RW", external };
  // An invalid mode is kept, so that validation can reject it.
  if (persistent) return { containerPath, mode: (mode ?? "RW") as "RW", persistent };
  return { containerPath, hostPath: hostPath ?? "", mode: mode ?? "RW" };
}

/** `residency` is implied by persistent volumes; these defaults are upstream's. */
function completeResidency(given: NetworkedApp["residency"]): Residency {
  return {
    relaunchEscalationTimeoutSeconds: given?.relaunchEscalationTimeoutSeconds ?? 3600,
    taskLostBehavior: given?.taskLostBehavior ?? "WAIT_FOREVER",
  };
}

/**
 * As upstream does, drops the mappings in host mode.
 * @param definedPorts in other modes the port definitions are dropped, but the app gets at least as many mappings
 */
function mappings(
  given: RawPortMapping[] | undefined,
  definedPorts: number,
  networks: Network[],
): { portMappings?: PortMapping[] } {
  if (isHostNetwork(networks)) return {};
  const isBridge = networks.some((network) => network.mode === "container/bridge");
  const isNone = networks.some((network) => network.mode === "none");
  const declared: RawPortMapping[] = given ?? (isNone ? [] : [{ containerPort: 0, name: "default" }]);
  const length = Math.max(declared.length, isNone ? 0 : definedPorts);
  const raw = Array.from({ length }, (_, index) => declared[index] ?? {});
  const portMappings = raw.map((mapping) => ({
    containerPort: mapping.containerPort ?? 0,
    ...(isBridge || mapping.hostPort !== undefined ? { hostPort: mapping.hostPort ?? 0 } : {}),
    servicePort: mapping.servicePort ?? 0,
    protocol: mapping.protocol ?? ("tcp" as const),
    ...pick(mapping, ["name", "networkNames"]),
    labels: mapping.labels ?? {},
  }));
  return { portMappings };
}

function completePortDefinitions(given: NetworkedApp["portDefinitions"]): PortDefinition[] {
  const raw = given ?? [{ port: 0, name: "default" }];
  return raw.map((each) => ({
    port: each.port ?? 0,
    protocol: each.protocol ?? "tcp",
    ...pick(each, ["name"]),
    labels: each.labels ?? {},
  }));
}

function completeHealthCheck(check: HealthCheck): HealthCheck {
  const byCommand = check.protocol === "COMMAND";
  const byHttp = check.protocol.endsWith("HTTP") || check.protocol.endsWith("HTTPS");
  const byMesos = byCommand || check.protocol.startsWith("MESOS_");
  return {
    ...check,
    ...(byHttp ? { path: check.path ?? "/" } : {}),
    ...(byHttp && !byMesos ? { ignoreHttp1xx: check.ignoreHttp1xx ?? false } : {}),
    ...(byCommand || check.port !== undefined ? {} : { portIndex: check.portIndex ?? 0 }),
    delaySeconds: check.delaySeconds ?? 15,
    ipProtocol: check.ipProtocol ?? "IPv4",
  };
}

/** With a single-writer volume, the old task must exit before the new one starts. */
function completeUpgrade(given: Partial<UpgradeStrategy> | undefined, container?: Container): UpgradeStrategy {
  const isSingle = container?.volumes.some((volume) => "external" in volume || "persistent" in volume) ?? false;
  return {
    minimumHealthCapacity: given?.minimumHealthCapacity ?? (isSingle ? 0.5 : 1),
    maximumOverCapacity: given?.maximumOverCapacity ?? (isSingle ? 0 : 1),
  };
}

export function completeUnreachable(
  given: NetworkedApp["unreachableStrategy"],
  isResident = false,
): UnreachableStrategy {
  if (given === undefined && isResident) return "disabled";
  if (given === "disabled") return given;
  const { inactiveAfterSeconds = 0, expungeAfterSeconds = inactiveAfterSeconds } =
    typeof given === "object" ? given : {};
  return { inactiveAfterSeconds, expungeAfterSeconds };
}

/** Copies the listed fields that are defined. */
function pick<T extends object, K extends keyof T>(
  from: T,
  keys: readonly K[],
): { [P in K]: Exclude<T[P], undefined> } {
  const given = keys.filter((key) => from[key] !== undefined).map((key) => [key, from[key]]);
  return Object.fromEntries(given) as { [P in K]: Exclude<T[P], undefined> };
}
