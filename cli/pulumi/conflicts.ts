import type { Environment } from "../../stacks/environment";
import type { State } from "./deployment";
import type { DockerObject } from "./engines";
import { compareWithHost, type Differences, summarize } from "./recovery";

const listed = (things: readonly DockerObject[]) => summarize(things.map(({ kind, name }) => `${kind} ${name}`));

/**
 * Why a stack must not be brought up beside what is on this computer already; undefined when it may.
 * @param exists whether the clone's state has the stack
 */
export function conflict(
  { name }: Pick<Environment, "name">,
  { left, others }: Differences,
  exists: boolean,
): string | undefined {
  const [first] = others;
  if (first) {
    const owner = first.clone === "" ? "an older version of Drover" : `the clone whose state is in ${first.clone}`;
    return `another ${name} is on this computer, made by ${owner}: ${listed(others)}. Nothing was changed. Take it down there, or give yours a name of its own: copy stacks/Pulumi.${name}.yaml to stacks/Pulumi.<name>.yaml, change the domain, the ports of the front door and the subnet in it, and run \`npm run up -- <name>\`.`;
  }
  const running = left.filter(({ kind }) => kind !== "volume");
  if (exists || running.length === 0) return undefined;
  return `${name} is on this computer, and this clone's state knows nothing of it: ${listed(running)}. Nothing was changed. If its state is in another backend, set PULUMI_BACKEND_URL as it was; else \`npm run down -- ${name}\` removes it.`;
}

/** Throws when something on this computer has the stack's name and is not of its state. */
export async function assertNoConflictingCluster(
  environment: Environment,
  state: State,
  exists: boolean,
): Promise<void> {
  const problem = conflict(environment, await compareWithHost(environment.name, state), exists);
  if (problem) throw new Error(problem);
}
