import { isDeepStrictEqual } from "node:util";
import { patternProblem } from "../../framework/matches-whole";
import type { ErrorDetail } from "../types";
import { limitProblems } from "./app-validation";
import { blockVolumesOf } from "./block-volumes";
import { persistentVolumes } from "./residency";
import { isPod, type PodSpec, type RunSpec, type UnversionedApp } from "./run-spec";

/**
 * Reasons why a definition can never work, although earlier releases accepted it. Errors that the stored definition
 * already has are not reported, so that it can still be scaled and restarted.
 */
export function strictValidationProblems(spec: RunSpec, stored: RunSpec | undefined): ErrorDetail[] {
  const known = stored ? problemsOf(stored) : [];
  return problemsOf(spec).filter((problem) => !known.some((each) => isDeepStrictEqual(each, problem)));
}

function problemsOf(spec: RunSpec): ErrorDetail[] {
  return isPod(spec) ? podProblems(spec) : [...sharedBlockVolumes(spec), ...appProblems(spec)];
}

function appProblems(app: UnversionedApp): ErrorDetail[] {
  const { cmd, args, container, acceptedResourceRoles = ["*"] } = app;
  const problems: ErrorDetail[] = [];
  const add = (path: string, message: string) => problems.push({ path, errors: [message] });
  if (cmd === undefined && args?.length === 0 && container?.docker === undefined)
    add("/args", "must not be empty without 'cmd' or an image");
  if (persistentVolumes(app).length > 0 && !acceptedResourceRoles.includes("*"))
    add("/acceptedResourceRoles", 'A resident app must have `acceptedResourceRoles = ["*"]`.');
  for (const [index, volume] of (container?.volumes ?? []).entries()) {
    for (const [, , pattern] of "persistent" in volume ? volume.persistent.constraints : []) {
      const problem = patternProblem(pattern);
      if (problem) add(`/container/volumes(${index})/persistent/constraints`, problem);
    }
  }
  return problems;
}

function podProblems({ pod }: PodSpec): ErrorDetail[] {
  const isKnown = (name: string): boolean => pod.networks.some((network) => network.name === name);
  return pod.containers.flatMap(({ resources, resourceLimits, endpoints }, index) => {
    const networks = endpoints.flatMap(({ networkNames = [] }, at) =>
      networkNames.every(isKnown)
        ? []
        : { path: `/endpoints(${at})/networkNames`, errors: ["must name networks of the pod"] },
    );
    const problems = [...limitProblems({ ...resources, resourceLimits }), ...networks];
    return problems.map(({ path, errors }) => ({ path: `/containers(${index})${path}`, errors }));
  });
}

function sharedBlockVolumes(app: UnversionedApp): ErrorDetail[] {
  // The validation of external volumes has its own limit of one instance.
  if (app.instances <= 1 || app.container?.volumes.some((volume) => "external" in volume)) return [];
  return blockVolumesOf(app).map((name) => ({
    path: "/instances",
    errors: [`must be 0 or 1, because only one task at a time can mount the block volume ${name}`],
  }));
}
