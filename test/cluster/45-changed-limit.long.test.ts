import { readFileSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { configFile } from "../../cli/pulumi/stack";
import { pulumi, succeeded } from "./support/cli";
import { stack } from "./support/environment";
import { LocalCluster } from "./support/local";
import { onMachine } from "./support/machine";
import { updated } from "./support/update";

const service = "config-server";
const config = readFileSync(configFile(stack), "utf8");
let cluster: LocalCluster;

beforeAll(async () => {
  cluster = await LocalCluster.running();
});
afterAll(() => writeFileSync(configFile(stack), config));

/** Id and memory limit in MB of the service on each core machine. */
async function seen(): Promise<{ id: string; memoryMb: number }[]> {
  const inspect = `docker inspect -f '{{.Id}} {{.HostConfig.Memory}}' ${service}`;
  const lines = cluster.core().map(({ hostname }) => onMachine(stack, cluster.outputs, hostname, inspect));
  return (await Promise.all(lines)).map((line) => {
    const [id = "", bytes] = line.trim().split(" ");
    return { id, memoryMb: Number(bytes) / 1024 ** 2 };
  });
}

it("raising and lowering a memory limit updates containers in place", async () => {
  const before = await seen();
  await succeeded(pulumi(["config", "set", "--path", `drover:limits.${service}.memoryMb`, "160", "-s", stack]));
  for (const [what, memoryMb] of [
    ["a higher limit", 160],
    ["the old one again", before[0]?.memoryMb],
  ] as const) {
    const up = await updated(what, pulumi(["up", "--yes", "--skip-preview", "-s", stack]));
    expect(up.changes).toEqual(cluster.core().map(({ hostname }) => `updated Container ${service}-${hostname}`));
    expect(await seen()).toEqual(before.map(({ id }) => ({ id, memoryMb })));
    writeFileSync(configFile(stack), config);
  }
});
