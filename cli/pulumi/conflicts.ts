import type { Environment } from "../../stacks/environment";
import type { DockerObject } from "./engines";
import { compareWithHost, type Differences, summarize } from "./recovery";
import type { State } from "./state";

/** For a cluster that runs although the backend has no state of it. Destroying it is never the advice. */
export const missingStateHint =
  "select the backend that holds its state (see `drover state`), or run: drover recover <backup>";

const listed = (objects: readonly DockerObject[]) => summarize(objects.map(({ kind, name }) => `${kind} ${name}`));

/**
 * Why a stack conflicts with the Docker objects on this host, or undefined if it does not.
 * @param exists whether the backend has the stack
 */
export function conflict(
  { name }: Pick<Environment, "name">,
  { unrecorded, foreign }: Differences,
  exists: boolean,
): string | undefined {
  const [first] = foreign;
  if (first) {
    const owner =
      first.project === "" ? "an older version of Drover" : `the project whose state is in ${first.project}`;
    return `another ${name} is on this host, created by ${owner}: ${listed(foreign)}. Nothing was changed.\nFor a separate cluster, run: drover init --cloud docker <name>\nTo operate that cluster from here, ${missingStateHint}.`;
  }
  const running = unrecorded.filter(({ kind }) => kind !== "volume");
  if (exists || running.length === 0) return undefined;
  return `${name} is running on this host, but this project has no state of it: ${listed(running)}. Nothing was changed.\nTo operate it, ${missingStateHint}.`;
}

/** @throws Error when this host has a cluster of the same name that is not in the stack's state */
export async function assertNoConflictingCluster(
  environment: Environment,
  state: State,
  exists: boolean,
): Promise<void> {
  const problem = conflict(environment, await compareWithHost(environment.name, state), exists);
  if (problem) throw new Error(problem);
}
