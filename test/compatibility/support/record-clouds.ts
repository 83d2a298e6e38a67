import { parse } from "yaml";
import type { State } from "../../../cli/pulumi/state";
import type { Project } from "../../engine/support/project";
import type { StoredResource } from "../../mocks/store";
import { fixtureText, portableJson, save } from "./fixture";
import type { Load } from "./routes";

/** The production environments. No account is available, so they are created on the release's mock providers. */
export const cloudEnvironments = ["azure", "openstack"];

export interface RecordedCloud {
  config: Record<string, unknown>;
  state: State;
  /** What the mock providers hold, by id. */
  resources: Record<string, StoredResource>;
}

/** Records the state of each cloud environment, with a block volume added. */
export async function recordClouds(commit: string, load: Load): Promise<void> {
  const released = (await load("test/engine/support/project")).Project as typeof Project;
  for (const name of cloudEnvironments) {
    const shipped = parse(fixtureText(commit, `environments/Pulumi.${name}.yaml`)).config;
    const config = { ...shipped, "drover:blockVolumes": { pgdata: { sizeGb: 20 } } };
    const project = await released.make(name, config);
    try {
      const created = await project.run("up", "--yes", "--skip-preview");
      if (!created.ok) throw new Error(`cannot create ${name} on mock providers:\n${created.output}`);
      const state = JSON.parse((await project.run("stack", "export", "--show-secrets")).output);
      const recorded: RecordedCloud = { config, state, resources: Object.fromEntries(project.store.all()) };
      await save(commit, `${name}.json.br`, portableJson(recorded, project.folder));
    } finally {
      project.remove();
    }
  }
}
