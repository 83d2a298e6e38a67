import { plainMessage } from "@drover/lib/definitions/explain";
import { chronosJob } from "../../plugins/drover/resources/chronos-job";
import { marathonApp, marathonGroup } from "../../plugins/drover/resources/marathon-workload";
import type { ResourceHandler } from "../../plugins/drover/server/resource";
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
    declared.flatMap(({ name, definition, settings }) => {
      const failures = check?.({}, { ...settings, definition, core: [], placement }) ?? [];
      return failures.map(({ reason }) =>
        invalidSetting(`apps.${name}.definition`, settings.definition, plainMessage(reason)),
      );
    });
  const lines = [
    problems(marathonApp, apps),
    problems(marathonGroup, groups),
    problems(chronosJob, jobs.flat()),
  ].flat();
  if (lines.length > 0) throw new Error(lines.join("\n"));
}
