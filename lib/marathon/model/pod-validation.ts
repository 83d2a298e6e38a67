import type { PodContainer } from "../pod-types";
import type { ErrorDetail, Network } from "../types";
import { unsupported } from "./api-error";
import { constraintProblem } from "./constraint-validation";
import { hasDuplicates, networkProblems } from "./network-validation";
import { appIdProblems } from "./path-id";
import { endpointsOf } from "./pod-request";
import type { UnversionedPod } from "./run-spec";
import { undefinedSecrets } from "./secrets";

/** Validates the rules that concern a single pod. */
export function podProblems(spec: UnversionedPod, allowedRoles: readonly string[]): ErrorDetail[] {
  const { id, role, acceptedResourceRoles = [], constraints, pod } = spec;
  const { containers, volumes, networks } = pod;
  const endpoints = endpointsOf(pod);
  const mounts = new Set(containers.flatMap(({ volumeMounts }) => volumeMounts.map(({ name }) => name)));
  const roles = [...new Set(["*", role])];
  const problems: [isInvalid: boolean, path: string, message: string][] = [
    ...appIdProblems(id).map((message): [boolean, string, string] => [true, "/id", message]),
    [!allowedRoles.includes(role), "/role", `got ${role}, expected one of: [${allowedRoles.join(", ")}]`],
    [
      acceptedResourceRoles.some((each) => !roles.includes(each)),
      "/acceptedResourceRoles",
      `acceptedResourceRoles can only contain ${roles.join(" and ")}`,
    ],
    [hasDuplicates(containers.map(({ name }) => name)), "/containers", "container names must be unique"],
    [hasDuplicates(volumes.map(({ name }) => name)), "/volumes", "volume names are unique"],
    [hasDuplicates(endpoints.map(({ name }) => name)), "/", "endpoint names are unique"],
    [hasDuplicates(fixedPorts(endpoints.map((each) => each.containerPort))), "/", "container ports must be unique"],
    [hasDuplicates(fixedPorts(endpoints.map((each) => each.hostPort))), "/", "host ports must be unique"],
    ...volumes.map(({ name }, index): [boolean, string, string] => [
      !mounts.has(name),
      `/volumes(${index})`,
      "volume must be referenced by at least one container",
    ]),
    ...constraints.flatMap((constraint, index): [boolean, string, string][] => {
      const problem = constraintProblem(constraint.map(String));
      return problem === undefined ? [] : [[true, `/scheduling/placement/constraints(${index})`, problem]];
    }),
  ];
  const names = new Set(volumes.map(({ name }) => name));
  return [
    ...problems.filter(([isInvalid]) => isInvalid).map(([, path, message]) => ({ path, errors: [message] })),
    ...networkProblems({ networks }),
    ...(networks.length > 1 ? [unsupported("/networks", "several networks of a pod are")] : []),
    ...undefinedSecrets("/environment", pod.environment, pod.secrets),
    ...containers.flatMap(({ environment }, index) =>
      undefinedSecrets(`/containers(${index})/environment`, environment, pod.secrets),
    ),
    ...containers.flatMap((container, index) => containerProblems(`/containers(${index})`, container, networks, names)),
  ];
}

function containerProblems(
  path: string,
  container: PodContainer,
  networks: readonly Network[],
  volumes: ReadonlySet<string>,
): ErrorDetail[] {
  const { endpoints, exec, image, healthCheck, volumeMounts } = container;
  const isHost = networks.some(({ mode }) => mode === "host");
  const isOverlay = networks.some(({ mode }) => mode === "container");
  const problems: [isInvalid: boolean, path: string, message: string][] = [
    [exec === undefined && image === undefined, "", "must have a command (exec) or an image"],
    ...endpoints.flatMap((endpoint, index): [boolean, string, string][] => {
      const at = `/endpoints(${index})/containerPort`;
      return [
        [isHost && endpoint.containerPort !== undefined, at, "is not allowed when using host-mode networking"],
        [isOverlay && endpoint.containerPort === undefined, at, "is required when using container-mode networking"],
        [
          hasDuplicates(endpoint.protocol),
          `/endpoints(${index})/protocol`,
          "Duplicate protocols within the same endpoint are not allowed",
        ],
      ];
    }),
    ...volumeMounts.map(({ name }, index): [boolean, string, string] => [
      !volumes.has(name),
      `/volumeMounts(${index})/name`,
      "Referenced Volume in VolumeMount should exist",
    ]),
    ...(healthCheck
      ? healthCheckProblems(
          healthCheck,
          endpoints.map(({ name }) => name),
        )
      : []),
  ];
  return problems
    .filter(([isInvalid]) => isInvalid)
    .map(([, at, message]) => ({ path: `${path}${at}`, errors: [message] }));
}

function healthCheckProblems(
  check: NonNullable<PodContainer["healthCheck"]>,
  endpoints: readonly string[],
): [boolean, string, string][] {
  const { http, tcp, exec, timeoutSeconds, intervalSeconds } = check;
  const kinds = [http, tcp, exec].filter((kind) => kind !== undefined).length;
  const unknown = "contained in the container endpoints";
  return [
    [kinds !== 1, "/healthCheck", "Only one of http, tcp, or command may be specified"],
    [http !== undefined && !endpoints.includes(http.endpoint), "/healthCheck/http/endpoint", unknown],
    [tcp !== undefined && !endpoints.includes(tcp.endpoint), "/healthCheck/tcp/endpoint", unknown],
    [timeoutSeconds >= intervalSeconds, "/healthCheck/timeoutSeconds", `must be less than ${intervalSeconds}`],
  ];
}

function fixedPorts(ports: readonly (number | undefined)[]): number[] {
  return ports.filter((port): port is number => port !== undefined && port !== 0);
}
