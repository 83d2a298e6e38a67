import type { Endpoint, Pod, PodContainer, PodVolume, Resources } from "../pod-types";
import type { ErrorDetail, HealthCheck, Network } from "../types";
import { assertValid, featureDisabled, unsupported } from "./api-error";
import { completeUnreachable } from "./app-definition";
import { namedNetwork } from "./app-networking";
import type { AppRequestRules } from "./app-request";
import { constraintOf } from "./constraint-validation";
import { fileSecretProblem } from "./features";
import { checkShape, isEmpty } from "./json-shape";
import { absoluteId } from "./path-id";
import { podSchema, type RawPod } from "./pod-schema";
import { rolesFor } from "./roles";
import type { Root } from "./root";
import type { UnversionedPod } from "./run-spec";
import { secretProblems } from "./secrets";

/** The default resources of a pod's executor. */
const defaultExecutor: Resources = { cpus: 0.1, mem: 32, disk: 10, gpus: 0 };

/** Parses a pod and fills in the defaults. @throws ApiError 422 */
export function readPod(body: unknown, rules: AppRequestRules, groups: Root["groups"]): UnversionedPod {
  return completePod(checkShape(podSchema, body), rules, groups, "/");
}

/** Relative ids resolve against the group `base`. @throws ApiError 422 for unsupported fields */
export function completePod(raw: RawPod, rules: AppRequestRules, groups: Root["groups"], base: string): UnversionedPod {
  const id = absoluteId(raw.id, base);
  assertValid(unsupportedProblems(raw, rules));
  const { backoff = {}, upgrade = {}, placement, killSelection, unreachableStrategy } = raw.scheduling ?? {};
  const networks = raw.networks.map((each) => namedNetwork(each, rules.defaultNetworkName));
  const containers = raw.containers.map((container) => completeContainer(container, networks));
  const roles = placement?.acceptedResourceRoles ?? [];
  return {
    id,
    instances: raw.scaling?.instances ?? 1,
    role: raw.role ?? rolesFor(id, groups, rules.role).initial,
    dependencies: [],
    constraints: (placement?.constraints ?? []).map(({ fieldName, operator, value }) =>
      constraintOf(fieldName, operator, value),
    ),
    ...(roles.length > 0 ? { acceptedResourceRoles: roles } : {}),
    backoffSeconds: backoff.backoff ?? 1,
    backoffFactor: backoff.backoffFactor ?? 1.15,
    maxLaunchDelaySeconds: backoff.maxLaunchDelay ?? 300,
    upgradeStrategy: {
      minimumHealthCapacity: upgrade.minimumHealthCapacity ?? 1,
      maximumOverCapacity: upgrade.maximumOverCapacity ?? 1,
    },
    unreachableStrategy: completeUnreachable(unreachableStrategy),
    killSelection: killSelection ?? "YOUNGEST_FIRST",
    healthChecks: containers.flatMap(({ healthCheck }) => (healthCheck ? [asAppCheck(healthCheck)] : [])),
    readinessChecks: [],
    pod: {
      labels: raw.labels,
      ...(raw.user ? { user: raw.user } : {}),
      environment: raw.environment,
      ...(Object.keys(raw.secrets).length > 0 ? { secrets: raw.secrets } : {}),
      containers,
      volumes: raw.volumes.map(({ name, host }): PodVolume => (host === undefined ? { name } : { name, host })),
      networks: networks.length > 0 ? networks : [{ mode: "host" }],
      executorResources: { ...defaultExecutor, ...raw.executorResources },
    },
  };
}

function completeContainer(raw: RawPod["containers"][number], networks: readonly Network[]): PodContainer {
  const { image, user, linuxInfo: _linuxInfo, ...rest } = raw;
  // In host and bridge mode an endpoint can only be reached through a host port.
  const needsHostPorts = !networks.some(({ mode }) => mode === "container" || mode === "none");
  const endpoints = raw.endpoints.map((endpoint) => (needsHostPorts ? { hostPort: 0, ...endpoint } : endpoint));
  const container = { ...rest, endpoints, ...(user ? { user } : {}) };
  if (image === undefined) return container;
  const { pullConfig: _pullConfig, ...kept } = image;
  return { ...container, image: kept };
}

/** Converts a container's health check to the app format, which the health monitor uses. */
function asAppCheck(check: NonNullable<PodContainer["healthCheck"]>): HealthCheck {
  const { http, tcp, exec: _exec, ...times } = check;
  return { ...times, protocol: http ? "MESOS_HTTP" : tcp ? "MESOS_TCP" : "COMMAND" };
}

function unsupportedProblems(raw: RawPod, rules: AppRequestRules): ErrorDetail[] {
  const { features } = rules;
  const environments = raw.containers.map(({ environment }, index) => [
    `/containers(${index})/environment`,
    environment,
  ]);
  const asksForGpus = raw.containers.some(({ resources }) => resources.gpus > 0);
  return [
    ...secretProblems(raw.secrets, { "/environment": raw.environment, ...Object.fromEntries(environments) }, rules),
    ...(asksForGpus && !features.has("gpu_resources") ? [featureDisabled("/containers", "gpu_resources")] : []),
    ...(isEmpty(raw.linuxInfo) ? [] : [unsupported("/linuxInfo", "Linux settings of a pod are")]),
    ...(raw.legacySharedCgroups ? [unsupported("/legacySharedCgroups", "shared cgroups are")] : []),
    ...raw.containers.flatMap((container, index) => [
      ...(container.image?.pullConfig === undefined
        ? []
        : [fileSecretProblem(`/containers(${index})/image/pullConfig`, features)]),
      ...(isEmpty(container.linuxInfo)
        ? []
        : [unsupported(`/containers(${index})/linuxInfo`, "Linux settings of a container are")]),
    ]),
    ...raw.volumes.flatMap(({ secret, persistent }, index) => [
      ...(secret === undefined ? [] : [fileSecretProblem(`/volumes(${index})`, features)]),
      ...(persistent === undefined
        ? []
        : [unsupported(`/volumes(${index})/persistent`, "persistent volumes of pods are")]),
    ]),
  ];
}

/** Every endpoint of a pod's containers, in the order of its host ports. */
export function endpointsOf({ containers }: Pick<Pod, "containers">): Endpoint[] {
  return containers.flatMap(({ endpoints }) => endpoints);
}
