import { chmod, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it, vi } from "vitest";
import { dockerPluginVersion } from "../host/versions";

let state: string;
afterAll(() => rm(state, { recursive: true }));

/** A mock CLI that lists the stacks in stacks.json and installs the official plugin. */
async function fakePulumi(): Promise<void> {
  const folder = join(state, "pulumi", "plugins", `resource-docker-v${dockerPluginVersion}`);
  const script = `#!/bin/sh
case "$1 $2" in
  "stack ls") cat '${state}/stacks.json' ;;
  "plugin install") mkdir -p '${folder}' && printf 'official' > '${folder}/pulumi-resource-docker' ;;
  *) exit 1 ;;
esac`;
  await mkdir(join(state, "bin"), { recursive: true });
  await writeFile(join(state, "bin", "pulumi"), script);
  await chmod(join(state, "bin", "pulumi"), 0o755);
}

it("keeps the fallback plugin while a stack has resources, and never replaces the official one", async () => {
  state = await mkdtemp(join(tmpdir(), "drover-plugin-"));
  vi.stubEnv("DROVER_STATE_DIR", state);
  const { buildPlugin, installDockerPlugin } = await import("./docker-plugin");
  await fakePulumi();
  const notes: string[] = [];
  const installed = async (stacks: object[]) => {
    await writeFile(join(state, "stacks.json"), JSON.stringify(stacks));
    await installDockerPlugin((text) => notes.push(text));
    return (await readFile(plugin, "utf8")).split("\n")[0];
  };

  const plugin = await buildPlugin(join(state, "pulumi", "plugins", `resource-docker-v${dockerPluginVersion}`));
  expect(await installed([{ name: "local", resourceCount: 99 }, { name: "ci" }])).toBe(
    "#!/usr/bin/env -S NODE_EXTRA_CA_CERTS= node",
  );
  expect(notes).toEqual([expect.stringContaining("which created local")]);
  expect(await installed([{ name: "local", resourceCount: 0 }])).toBe("official");
  expect(await installed([{ name: "local", resourceCount: 99 }])).toBe("official");
});
