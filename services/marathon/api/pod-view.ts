import { podView } from "@drover/lib/marathon/model/definition-view";
import { conditionOf, hasEnded, type Instance, type InstanceContainer } from "@drover/lib/marathon/model/instance";
import { endpointsOf } from "@drover/lib/marathon/model/pod-request";
import { isPod, type PodSpec } from "@drover/lib/marathon/model/run-spec";
import type {
  ContainerStatus,
  PodInstanceStatus,
  PodStatus,
  Resources,
  TerminatedInstance,
} from "@drover/lib/marathon/pod-types";
import type { FailureHistory } from "@drover/lib/marathon/types";
import type { Leader } from "../leader/leader";
import { ownerOf } from "../placement/task-id";
import { outdatedCount } from "./task-counts";

/** `GET /v2/pods/{id}::status` */
export function podStatus(leader: Leader, spec: PodSpec): PodStatus {
  const instances = leader.instances.ofApp(spec.id).map((instance) => instanceStatus(leader, instance, spec));
  const stable = instances.filter(({ status }) => status === "STABLE").length;
  const isDeploying = leader.state.deploymentsOf(spec.id).length > 0;
  const isStable = stable === spec.instances && instances.length === spec.instances && !isDeploying;
  const since = [spec.version, ...instances.map(({ statusSince }) => statusSince)].sort().at(-1) ?? spec.version;
  const failureHistory = leader.tracker.histories.get(spec.id);
  return {
    id: spec.id,
    spec: podView(spec),
    status: isStable ? "STABLE" : "DEGRADED",
    statusSince: since,
    ...(isStable ? {} : { message: `${stable} of ${spec.instances} instances are stable` }),
    instances,
    terminationHistory: (failureHistory?.recent ?? []).map(terminatedInstance),
    lastUpdated: since,
    lastChanged: since,
    versionInfo: spec.versionInfo,
    lastTaskFailure: leader.tracker.failures.get(spec.id),
    failureHistory,
    ...outdatedCount(leader, spec),
  };
}

function terminatedInstance(exit: FailureHistory["recent"][number]): TerminatedInstance {
  const { taskId, state, message, timestamp, startedAt = timestamp } = exit;
  return {
    ...{ instanceID: ownerOf(taskId).instanceId, startedAt, terminatedAt: timestamp, message },
    containers: [{ containerId: taskId, lastKnownState: state, termination: { message } }],
  };
}

/** @param fallback the pod's current definition, used if the instance's own is unknown */
export function instanceStatus(leader: Leader, instance: Instance, fallback: PodSpec): PodInstanceStatus {
  const known = leader.definitions.of(instance);
  const spec = known && isPod(known) ? known : fallback;
  const containers = (instance.containers ?? []).map((each) => containerStatus(instance, each, spec));
  const isUnhealthy = containers.some(({ conditions }) => conditions.some(({ value }) => value === "false"));
  const [status, message] = stateOf(instance, isUnhealthy);
  const since = [instance.stagedAt, ...containers.map(({ statusSince }) => statusSince)].sort().at(-1) ?? "";
  const networks = (instance.containers ?? []).flatMap((each) => each.networks);
  const names = [...new Set(networks.map(({ name }) => name))];
  return {
    id: instance.id,
    status,
    statusSince: since,
    ...(message === undefined ? {} : { message }),
    conditions: [],
    agentHostname: instance.host,
    agentId: instance.agentId,
    ...(instance.region ? { agentRegion: instance.region } : {}),
    ...(instance.zone ? { agentZone: instance.zone } : {}),
    resources: [spec.pod.executorResources, ...containers.map(({ resources }) => resources)].reduce(plus),
    networks: names.map((name) => ({
      ...(name === undefined ? {} : { name }),
      addresses: [...new Set(networks.filter((each) => each.name === name).flatMap(({ addresses }) => addresses))],
    })),
    containers,
    localVolumes: [],
    specReference: `/v2/pods${spec.id}::versions/${instance.version}`,
    lastUpdated: since,
    lastChanged: since,
    role: instance.role,
  };
}

/** Upstream describes a killed instance in a different format from its status. */
export function killedInstanceView(instance: Instance, { unreachableStrategy }: PodSpec): object {
  const { containers = [], startedAt } = instance;
  const checked = containers.flatMap(({ healthy }) => healthy ?? []);
  return {
    instanceId: instance.id,
    state: {
      condition: conditionOf(instance.state),
      since:
        containers
          .map(({ since }) => since)
          .sort()
          .at(-1) ?? instance.stagedAt,
      ...(startedAt === undefined ? {} : { activeSince: startedAt }),
      ...(checked.length === 0 ? {} : { healthy: !checked.includes(false) }),
      goal: "Running",
    },
    agentInfo: { host: instance.host, agentId: instance.agentId, attributes: [] },
    runSpecVersion: instance.version,
    unreachableStrategy,
  };
}

function stateOf(instance: Instance, isUnhealthy: boolean): [PodInstanceStatus["status"], string?] {
  if (instance.goal === "stop" || hasEnded(instance.state)) return ["TERMINAL"];
  if (instance.state === "TASK_UNREACHABLE") return ["DEGRADED", "pod instance has become unreachable"];
  if (instance.state !== "TASK_RUNNING") return [instance.isConfirmed ? "STAGING" : "PENDING"];
  return isUnhealthy ? ["DEGRADED", "at least one container is not healthy"] : ["STABLE"];
}

function containerStatus(instance: Instance, container: InstanceContainer, { pod }: PodSpec): ContainerStatus {
  const { name, taskId, state, since, healthy } = container;
  const definition = pod.containers.find((each) => each.name === name);
  const check = definition?.healthCheck;
  const checked = check?.http?.endpoint ?? check?.tcp?.endpoint;
  const all = endpointsOf(pod);
  const endpoints = (definition?.endpoints ?? []).map((endpoint) => {
    const allocated = instance.hostPorts[all.findIndex((each) => each.name === endpoint.name)];
    return {
      name: endpoint.name,
      ...(typeof allocated === "number" ? { allocatedHostPort: allocated } : {}),
      ...(endpoint.name === checked && healthy !== undefined ? { healthy } : {}),
    };
  });
  const isReported = check !== undefined && ["TASK_RUNNING", "TASK_UNREACHABLE"].includes(state);
  const condition = {
    name: "healthy" as const,
    value: healthy ? ("true" as const) : ("false" as const),
    reason: healthy === undefined ? "health-unreported-by-mesos" : "health-reported-by-mesos",
    lastChanged: since,
    lastUpdated: since,
  };
  return {
    ...{ name, status: state, statusSince: since, containerId: taskId, endpoints },
    conditions: isReported ? [condition] : [],
    resources: definition?.resources ?? { cpus: 0, mem: 0, disk: 0, gpus: 0 },
    ...{ lastUpdated: since, lastChanged: since },
  };
}

function plus(a: Resources, b: Resources): Resources {
  const sum = (name: keyof Resources) => Math.round((a[name] + b[name]) * 1000) / 1000;
  return { cpus: sum("cpus"), mem: sum("mem"), disk: sum("disk"), gpus: sum("gpus") };
}
