import type { Environment } from "../../../stacks/environment";
import type { PlannedDisk, RecordedResource } from "../plan";

/** A core machine's data, or a declared block volume. */
export type Content = { host: string } | { volume: string };

/** The resources in which a cloud keeps data. test/program/data-plan.integration.test.ts compares this with what it creates. */
export interface CloudDisks {
  planned(environment: Environment): PlannedDisk[];
  /**
   * What is lost with a recorded resource; undefined for a resource of another kind or cloud.
   * @param core the recorded core machines
   */
  contentOf(resource: RecordedResource, name: string, core: ReadonlySet<string>): Content | undefined;
}

/** For clouds with one type of disk, named `<core host>-data` or `volume-<name>`. */
export function contentByName(diskType: string): CloudDisks["contentOf"] {
  return ({ type }, name, core) => {
    if (type !== diskType) return undefined;
    const host = name.replace(/-data$/, "");
    if (name.startsWith("volume-") && !core.has(host)) return { volume: name.slice("volume-".length) };
    return host === name ? undefined : { host };
  };
}
