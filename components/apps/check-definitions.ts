import { plainMessage } from "@drover/lib/definitions/explain";
import { empty, type Put, putApp, putGroup } from "@drover/lib/marathon/dry-run";
import type { SshTarget } from "@drover/lib/ssh/connection";
import { withVariables } from "../../operations/workloads/definition";
import { chronosJob } from "../../plugins/drover/resources/chronos-job";
import { marathonApp, marathonGroup, strictFailures } from "../../plugins/drover/resources/marathon-workload";
import type { Failure, ResourceHandler } from "../../plugins/drover/server/resource";
import type { Environment } from "../../stacks/environment";
import { invalidSetting } from "../../stacks/invalid-setting";
import { type Declared, declaredApps } from "./declared-apps";

/**
 * Validates the declared apps as a preview would. Without a preview, Pulumi does so only after the cluster has changed.
 * @throws Error with the key, file and path of each invalid field
 */
export function checkDefinitions(environment: Environment): void {
  const { apps, groups, jobs } = declaredApps(environment);
  const { placement } = environment.chronos;
  const problems = ({ check }: ResourceHandler<object, object>, declared: Declared<object>[]) =>
    declared.flatMap((entry) =>
      linesOf(entry, check?.({}, { ...entry.settings, definition: entry.definition, core: [], placement }) ?? []),
    );
  const lines = [
    problems(marathonApp, apps),
    problems(marathonGroup, groups),
    problems(chronosJob, jobs.flat()),
  ].flat();
  if (lines.length > 0) throw new Error(lines.join("\n"));
}

/**
 * Adds the rules whose verdict depends on the apps that the cluster has, for definitions that pass {@link checkDefinitions}.
 * @param core empty if the cluster does not exist yet
 */
export async function checkDefinitionsInCluster(environment: Environment, core: readonly SshTarget[]): Promise<void> {
  if (environment.images.marathon) return;
  const { apps, groups } = declaredApps(environment);
  const problems = (put: Put) => async (entry: Declared<object>) =>
    linesOf(entry, await strictFailures(put(empty, withVariables(entry.definition, entry.settings.secrets)), core));
  const lines = (await Promise.all([...apps.map(problems(putApp)), ...groups.map(problems(putGroup))])).flat();
  if (lines.length > 0) throw new Error(lines.join("\n"));
}

function linesOf({ name, settings }: Declared<object>, failures: readonly Failure[]): string[] {
  return failures.map(({ reason }) =>
    invalidSetting(`apps.${name}.definition`, settings.definition, plainMessage(reason)),
  );
}
