import type { AppDefinition, ErrorDetail } from "../types";
import { usesPort } from "./health-check";
import { networkProblems } from "./network-validation";
import { appIdProblems } from "./path-id";
import { appPorts } from "./ports";
import { residencyProblems } from "./residency";
import type { UnversionedApp } from "./run-spec";
import { undefinedSecrets } from "./secrets";
import { volumeProblems } from "./volume-validation";

type App = UnversionedApp | AppDefinition;

/** Validates the rules that concern a single app. */
export function appProblems(app: App, allowedRoles: readonly string[], previous?: AppDefinition): ErrorDetail[] {
  return [
    ...details("/id", appIdProblems(app.id)),
    ...commandProblems(app),
    ...networkProblems(app),
    ...volumeProblems(app),
    ...roleProblems(app, allowedRoles),
    ...healthCheckProblems(app),
    ...readinessCheckProblems(app),
    ...unreachableProblems(app),
    ...residencyProblems(app, previous),
    ...limitProblems(app),
    ...undefinedSecrets("/env", app.env, app.secrets),
    ...(app.gpus > 0 && app.container?.docker
      ? details("/", ["GPU resources only work with the Mesos containerizer: remove the image"])
      : []),
    ...(app.labels.MARATHON_SINGLE_INSTANCE_APP === "true" && app.instances > 1
      ? details("/", ["Single instance app may only have one instance"])
      : []),
  ];
}

function details(path: string, errors: string[]): ErrorDetail[] {
  return errors.length > 0 ? [{ path, errors }] : [];
}

function commandProblems({ cmd, args, container }: App): ErrorDetail[] {
  const hasImage = container?.docker !== undefined;
  const errors: string[] = [];
  if (cmd === undefined ? args === undefined && !hasImage : (args ?? []).length > 0) {
    errors.push("AppDefinition must either contain one of 'cmd' or 'args', and/or a 'container'.");
  }
  return [
    ...details("/", errors),
    ...(container?.type === "DOCKER" && !hasImage ? details("/container/docker", ["not defined"]) : []),
    ...(hasImage && container.docker?.image === "" ? details("/container/docker/image", ["must not be empty"]) : []),
  ];
}

function roleProblems({ role, acceptedResourceRoles = [] }: App, allowedRoles: readonly string[]): ErrorDetail[] {
  const allowed = [...new Set(["*", role])];
  const disallowed = acceptedResourceRoles.filter((each) => !allowed.includes(each));
  return [
    ...(allowedRoles.includes(role)
      ? []
      : details("/role", [`got ${role}, expected one of: [${allowedRoles.join(", ")}]`])),
    ...(disallowed.length > 0
      ? details("/acceptedResourceRoles", [`acceptedResourceRoles can only contain ${allowed.join(" and ")}`])
      : []),
  ];
}

function healthCheckProblems(app: App): ErrorDetail[] {
  const ports = appPorts(app).length;
  // As upstream, counts neither COMMAND checks nor duplicates.
  const byMesos = new Set(
    app.healthChecks.filter(({ protocol }) => protocol.startsWith("MESOS_")).map((check) => JSON.stringify(check)),
  ).size;
  return [
    ...(byMesos > 1 ? details("/", ["AppDefinition can contain at most one Mesos health check"]) : []),
    ...app.healthChecks.flatMap((check, index) => {
      const path = `/healthChecks(${index})`;
      if (check.protocol === "COMMAND") {
        return check.command === undefined ? details(`${path}/command`, ["not defined"]) : [];
      }
      const message =
        "Health check port indices must address an element of the ports array or container port mappings.";
      return usesPort(check) && (check.portIndex ?? 0) >= ports ? details(path, [message]) : [];
    }),
  ];
}

/** Validates the resource limits of an app or a pod's container. */
export function limitProblems({
  cpus,
  mem,
  resourceLimits = {},
}: Pick<App, "cpus" | "mem" | "resourceLimits">): ErrorDetail[] {
  const requests = { cpus, mem };
  return (["cpus", "mem"] as const).flatMap((name) => {
    const limit = resourceLimits[name];
    const requested = Number.isInteger(requests[name]) ? requests[name].toFixed(1) : requests[name];
    const message = `resource limit must be greater than or equal to requested resource (${requested})`;
    return typeof limit === "number" && limit < requests[name] ? details(`/resourceLimits/${name}`, [message]) : [];
  });
}

function readinessCheckProblems(app: App): ErrorDetail[] {
  const names = appPorts(app).map((port) => port.name);
  const count = app.readinessChecks.length;
  if (count > 1) return details("/readinessChecks/size", [`got ${count}, expected 1 or less`]);
  return app.readinessChecks.flatMap((check, index) => {
    const known = names.includes(check.portName);
    const message = `No port definition reference for portName ${check.portName}`;
    return known ? [] : details(`/readinessChecks(${index})/portName`, [message]);
  });
}

function unreachableProblems({ unreachableStrategy }: App): ErrorDetail[] {
  if (unreachableStrategy === "disabled") return [];
  const { inactiveAfterSeconds, expungeAfterSeconds } = unreachableStrategy;
  return expungeAfterSeconds >= inactiveAfterSeconds
    ? []
    : details("/unreachableStrategy/inactiveAfterSeconds", [
        `inactiveAfterSeconds (${inactiveAfterSeconds}) must be less or equal to expungeAfterSeconds, which is ${expungeAfterSeconds}`,
      ]);
}
