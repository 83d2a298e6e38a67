import type { Pod } from "../pod-types";
import type { AppDefinition, PortDefinition } from "../types";
import type { PodSpec } from "./run-spec";

const omittedFromApps = ["env", "constraints", "fetch", "dependencies", "healthChecks", "readinessChecks"] as const;

/** The definition without the empty fields that upstream omits. */
export function definitionView(app: AppDefinition): Partial<AppDefinition> {
  const view: Partial<AppDefinition> = { ...app };
  for (const field of omittedFromApps) if (Object.keys(app[field]).length === 0) delete view[field];
  if (app.portDefinitions) view.portDefinitions = app.portDefinitions.map(portDefinitionView);
  return view;
}

function portDefinitionView({ labels, ...port }: PortDefinition): PortDefinition {
  return Object.keys(labels).length > 0 ? { ...port, labels } : (port as PortDefinition);
}

/** A pod's definition without the empty fields that upstream omits. */
export function podView(spec: PodSpec): object {
  const { gpus, ...executor } = spec.pod.executorResources;
  const executorResources = gpus > 0 ? { ...executor, gpus } : executor;
  // Networks are stored as they were sent. Without their empty labels, sending the view back would restart the pod.
  return { ...(withoutEmpty({ ...definitionOf(spec), executorResources }) as object), networks: spec.pod.networks };
}

const omittedFromPods = [
  ...["labels", "environment", "endpoints", "volumeMounts", "artifacts", "volumes"],
  ...["constraints", "acceptedResourceRoles"],
];

function withoutEmpty(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(withoutEmpty);
  const isEmpty = (each: unknown) => typeof each === "object" && Object.keys(each ?? {}).length === 0;
  const filled = Object.entries(value).filter(([key, each]) => !(omittedFromPods.includes(key) && isEmpty(each)));
  return Object.fromEntries(filled.map(([key, each]) => [key, withoutEmpty(each)]));
}

function definitionOf(spec: PodSpec): Pod {
  const { id, version, role, instances, pod, acceptedResourceRoles = [] } = spec;
  const constraints = spec.constraints.map(([fieldName, operator, value]) =>
    value === undefined ? { fieldName, operator } : { fieldName, operator, value },
  );
  return {
    id,
    ...pod,
    scaling: { kind: "fixed", instances },
    scheduling: {
      backoff: {
        backoff: spec.backoffSeconds,
        backoffFactor: spec.backoffFactor,
        maxLaunchDelay: spec.maxLaunchDelaySeconds,
      },
      upgrade: spec.upgradeStrategy,
      placement: { constraints, acceptedResourceRoles },
      killSelection: spec.killSelection,
      unreachableStrategy: spec.unreachableStrategy,
    },
    role,
    version,
  };
}
