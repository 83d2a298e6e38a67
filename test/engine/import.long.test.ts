import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { shipped } from "./support/environment";
import { testProject } from "./support/test-project";

/** The state that `pulumi import` leaves: the resource beside the stack's components, with its SDK's default provider. */
function importedState(stack: string, type: string, name: string, id: string, inputs: object) {
  const base = `urn:pulumi:${stack}::drover::`;
  const root = `${base}pulumi:pulumi:Stack::drover-${stack}`;
  const sdk = `pulumi:providers:${type.split(":")[0]}`;
  const provider = { urn: `${base}${sdk}::default_1_0_0`, id: "11111111-1111-4111-8111-111111111111" };
  const resource = {
    urn: `${base}${type}::${name}`,
    id,
    parent: root,
    provider: `${provider.urn}::${provider.id}`,
  };
  return {
    version: 3,
    deployment: {
      manifest: { time: "2026-01-01T00:00:00Z", magic: "", version: "" },
      resources: [
        { urn: root, custom: false, type: "pulumi:pulumi:Stack" },
        { ...provider, custom: true, type: sdk, inputs: {}, outputs: {} },
        { ...resource, custom: true, type, inputs, outputs: inputs },
      ],
    },
  };
}

it.each([
  [
    "openstack",
    "volume-pgdata",
    "openstack:blockstorage/volume:Volume",
    { name: "pgdata", size: 20, volumeType: "LUKS" },
  ],
  ["azure", "volume-pgdata", "azure-native:compute:Disk", { diskName: "pgdata", diskSizeGB: 20 }],
  [
    "azure",
    "group",
    "azure-native:resources:ResourceGroup",
    { resourceGroupName: "drover-azure", location: "westeurope" },
  ],
])(
  "on %s a %s that was kept and imported is the program's: no second one, and it is not removed",
  async (stack, name, type, inputs) => {
    const config = { ...shipped(stack), "drover:blockVolumes": { pgdata: { sizeGb: 20 } } };
    const project = await testProject(stack, config);
    project.store.write("kept", { type, name, inputs, properties: inputs });
    const file = join(project.folder, "state.json");
    writeFileSync(file, JSON.stringify(importedState(stack, type, name, "kept", inputs)));
    expect(await project.run("stack", "import", "--file", file)).toMatchObject({ ok: true });

    const { output } = await project.run("preview");
    const steps = output.split("\n").filter((line) => / (create|delete|replace)\b/.test(line));
    expect(steps.filter((line) => line.includes("ops100-data")).length).toBeGreaterThan(0);
    expect(steps.filter((line) => line.includes(` ${name} `))).toEqual([]);
  },
);
