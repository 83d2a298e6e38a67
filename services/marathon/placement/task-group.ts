import type { InstanceContainer } from "@drover/lib/marathon/model/instance";
import { mesosName } from "@drover/lib/marathon/model/path-id";
import { endpointsOf } from "@drover/lib/marathon/model/pod-request";
import type { PodSpec } from "@drover/lib/marathon/model/run-spec";
import { resolveSecretRefs } from "@drover/lib/marathon/model/secrets";
import { executorDemand } from "@drover/lib/marathon/placement/demand";
import type { Endpoint, PodCommand, PodContainer, Resources } from "@drover/lib/marathon/pod-types";
import { takeScalar } from "@drover/lib/mesos/take-resources";
import { taskVariables } from "@drover/lib/mesos/task-variables";
import type {
  CommandInfo,
  ContainerInfo,
  DiscoveryPort,
  ExecutorInfo,
  HealthCheck,
  NetworkInfo,
  Resource,
  TaskInfo,
  Volume,
} from "@drover/lib/mesos/types";
import { launchLimits, resourceVariables, variableName } from "./task-environment";
import type { TaskInfoSettings } from "./task-info";

export interface PodPlacement {
  spec: PodSpec;
  instanceId: string;
  frameworkId: string;
  agentId: string;
  host: string;
  /** One for each container, in order. */
  containers: readonly InstanceContainer[];
  /** By index of the pod's endpoints. */
  hostPorts: readonly (number | null)[];
  resources: readonly Resource[];
}

/** An endpoint with its assigned ports. */
interface BoundEndpoint extends Endpoint {
  onHost: number | undefined;
  inside: number | undefined;
}

/** The executor and tasks of a pod's LAUNCH_GROUP operation. */
export function taskGroup(
  placement: PodPlacement,
  settings: TaskInfoSettings,
): { executor: ExecutorInfo; task_group: { tasks: TaskInfo[] } } {
  const { spec, containers, hostPorts, agentId } = placement;
  const endpoints = endpointsOf(spec.pod).map((endpoint, index): BoundEndpoint => {
    const onHost = hostPorts[index] ?? undefined;
    return { ...endpoint, onHost, inside: endpoint.containerPort || onHost };
  });
  let left: readonly Resource[] = placement.resources.filter(({ name }) => name !== "ports");
  const share = (wanted: Resources): Resource[] =>
    (["cpus", "mem", "disk", "gpus"] as const).flatMap((name) => {
      const step = takeScalar(left, name, wanted[name]);
      left = step?.left ?? left;
      return step?.taken ?? [];
    });
  const executor = executorInfo(placement, endpoints, share(executorDemand(spec)), settings);
  const tasks = spec.pod.containers.map((container, index): TaskInfo => {
    const own = endpoints.filter(({ name }) => container.endpoints.some((each) => each.name === name));
    const info = containerInfo(container, spec);
    const grace = container.lifecycle?.killGracePeriodSeconds;
    const limits = launchLimits(container.resourceLimits);
    return {
      name: container.name,
      task_id: { value: containers[index]?.taskId ?? "" },
      agent_id: { value: agentId },
      resources: share(container.resources),
      ...(limits ? { limits } : {}),
      command: commandInfo(container, placement, endpoints, containers[index]?.taskId ?? "", settings),
      ...(info ? { container: info } : {}),
      ...(container.healthCheck ? { health_check: healthCheck(container, own) } : {}),
      ...(grace === undefined ? {} : { kill_policy: { grace_period: { nanoseconds: grace * 1e9 } } }),
      labels: { labels: Object.entries(container.labels).map(([key, value]) => ({ key, value })) },
      discovery: {
        visibility: "FRAMEWORK",
        name: mesosName(spec.id),
        ports: { ports: own.flatMap((endpoint) => discoveryPorts(endpoint)) },
      },
    };
  });
  return { executor, task_group: { tasks } };
}

/** `prod_web.instance-<uuid>` → `instance-prod_web.<uuid>` */
function executorIdOf(instanceId: string): string {
  return `instance-${instanceId.replace(".instance-", ".")}`;
}

/** The executor owns the ports, because the containers share its network. It creates shared volumes in its sandbox. */
function executorInfo(
  { spec, instanceId, frameworkId, resources }: PodPlacement,
  endpoints: readonly BoundEndpoint[],
  own: Resource[],
  { mesosBridgeName }: TaskInfoSettings,
): ExecutorInfo {
  const { pod } = spec;
  const networks = pod.networks
    .filter(({ mode }) => mode !== "host")
    .map(({ mode, name, labels }): NetworkInfo => {
      const mappings = endpoints
        .filter(({ networkNames = [] }) => networkNames.every((each) => each === name))
        .flatMap(({ onHost, inside, protocol }) =>
          onHost === undefined
            ? []
            : transportsOf(protocol).map((each) => ({
                host_port: onHost,
                container_port: inside ?? onHost,
                protocol: each,
              })),
        );
      // The network is passed as a label, because the agent would resolve a `name` as a CNI network.
      const named = { ...labels, "docker.network": mode === "container" ? (name ?? "") : mesosBridgeName };
      return {
        labels: { labels: Object.entries(named).map(([key, value]) => ({ key, value })) },
        ...(mappings.length > 0 ? { port_mappings: mappings } : {}),
      };
    });
  return {
    type: "DEFAULT",
    executor_id: { value: executorIdOf(instanceId) },
    framework_id: { value: frameworkId },
    resources: [...own, ...resources.filter(({ name }) => name === "ports")],
    ...(networks.length > 0 ? { container: { type: "MESOS" as const, network_infos: networks } } : {}),
    labels: { labels: Object.entries(pod.labels).map(([key, value]) => ({ key, value })) },
  };
}

/** An endpoint may name an application protocol such as `http`, which a port mapping carries over TCP. */
function transportsOf(protocols: readonly string[]): string[] {
  return [...new Set(protocols.map((each) => (each === "udp" ? "udp" : "tcp")))];
}

function containerInfo({ image, volumeMounts, tty }: PodContainer, { pod }: PodSpec): ContainerInfo | undefined {
  const volumes = volumeMounts.flatMap(({ name, mountPath, readOnly }): Volume[] => {
    const volume = pod.volumes.find((each) => each.name === name);
    const base = { container_path: mountPath, mode: readOnly ? ("RO" as const) : ("RW" as const) };
    if (volume === undefined) return [];
    return [
      "host" in volume
        ? { ...base, host_path: volume.host }
        : { ...base, source: { type: "SANDBOX_PATH", sandbox_path: { type: "PARENT", path: name } } },
    ];
  });
  if (image === undefined && volumes.length === 0 && !tty) return undefined;
  return {
    type: "MESOS",
    ...(volumes.length > 0 ? { volumes } : {}),
    ...(image ? { mesos: { image: { type: "DOCKER", docker: { name: image.id }, cached: !image.forcePull } } } : {}),
    ...(tty ? { tty_info: {} } : {}),
  };
}

function commandInfo(
  container: PodContainer,
  placement: PodPlacement,
  endpoints: readonly BoundEndpoint[],
  taskId: string,
  { envPrefix = "", secretsKey }: TaskInfoSettings,
): CommandInfo {
  const { spec, host, instanceId } = placement;
  const own = {
    HOST: host,
    ...Object.fromEntries(
      endpoints.flatMap(({ name, onHost, inside }) => {
        const variable = variableName(name);
        return [
          ...(inside === undefined ? [] : [[`ENDPOINT_${variable}`, String(inside)]]),
          ...(onHost === undefined ? [] : [[`EP_HOST_${variable}`, String(onHost)]]),
          ...(inside === undefined ? [] : [[`EP_CONTAINER_${variable}`, String(inside)]]),
        ];
      }),
    ),
  };
  const environment: Record<string, string> = {
    ...Object.fromEntries(Object.entries(own).map(([name, value]) => [envPrefix + name, value])),
    MESOS_TASK_ID: taskId,
    MESOS_EXECUTOR_ID: executorIdOf(instanceId),
    MARATHON_APP_ID: spec.id,
    MARATHON_APP_VERSION: spec.version,
    MARATHON_CONTAINER_ID: container.name,
    ...resourceVariables("MARATHON_CONTAINER", container.resources, { ...spec.pod.labels, ...container.labels }),
    ...(container.image ? { MARATHON_APP_DOCKER_IMAGE: container.image.id } : {}),
    ...resolveSecretRefs(spec.pod.environment, spec.pod.secrets),
    ...resolveSecretRefs(container.environment, spec.pod.secrets),
  };
  const user = container.user ?? spec.pod.user;
  const uris = container.artifacts.map(({ uri, extract, executable, cache, destPath }) => ({
    ...{ value: uri, extract, executable, cache },
    ...(destPath === undefined ? {} : { output_file: destPath }),
  }));
  return {
    ...containerCommand(container),
    ...(user === undefined ? {} : { user }),
    environment: { variables: taskVariables(environment, secretsKey) },
    ...(uris.length > 0 ? { uris } : {}),
  };
}

/** An image's entrypoint gets `argv` as its arguments, unless it is overridden. */
function containerCommand({ exec, image }: PodContainer): Pick<CommandInfo, "shell" | "value" | "arguments"> {
  const isForEntrypoint = image && !exec?.overrideEntrypoint;
  return isForEntrypoint && exec && "argv" in exec.command
    ? { shell: false, arguments: exec.command.argv }
    : command(exec?.command);
}

function command(given: PodCommand | undefined): Pick<CommandInfo, "shell" | "value" | "arguments"> {
  if (given === undefined) return { shell: false };
  return "shell" in given
    ? { shell: true, value: given.shell }
    : { shell: false, value: given.argv[0] ?? "", arguments: given.argv };
}

function healthCheck({ healthCheck: check }: PodContainer, endpoints: readonly BoundEndpoint[]): HealthCheck {
  const times = {
    delay_seconds: check?.delaySeconds,
    interval_seconds: check?.intervalSeconds,
    timeout_seconds: check?.timeoutSeconds,
    consecutive_failures: check?.maxConsecutiveFailures,
    grace_period_seconds: check?.gracePeriodSeconds,
  };
  const portOf = (name: string) => endpoints.find((endpoint) => endpoint.name === name)?.inside ?? 0;
  if (check?.http) {
    const { endpoint, path, scheme } = check.http;
    return { type: "HTTP", ...times, http: { port: portOf(endpoint), path, scheme: scheme.toLowerCase() } };
  }
  if (check?.tcp) return { type: "TCP", ...times, tcp: { port: portOf(check.tcp.endpoint) } };
  return { type: "COMMAND", ...times, command: command(check?.exec?.command) };
}

function discoveryPorts({ name, onHost, inside, protocol, labels }: BoundEndpoint): DiscoveryPort[] {
  const scope = onHost === undefined ? "container" : "host";
  const list = Object.entries({ ...labels, "network-scope": scope }).map(([key, value]) => ({ key, value }));
  return protocol.map((each) => ({ number: onHost ?? inside ?? 0, name, protocol: each, labels: { labels: list } }));
}
