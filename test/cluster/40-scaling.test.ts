import { readFileSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { configFile } from "../../cli/pulumi/stack";
import { pulumi, succeeded } from "./support/cli";
import { type ContainerStart, runningContainers } from "./support/engine";
import { stack } from "./support/environment";
import { Load } from "./support/load";
import { LocalCluster } from "./support/local";
import { registeredSlaves, setSlaves } from "./support/slaves";
import { updated } from "./support/update";

interface Preview {
  steps: { op: string; urn: string }[];
}

const config = readFileSync(configFile(stack), "utf8");
const up = (what: string) => updated(what, pulumi(["up", "--yes", "--skip-preview", "-s", stack]));

/** The previewed changes, as `operation type name`. */
async function preview(): Promise<string[]> {
  const { stdout } = await succeeded(pulumi(["preview", "--json", "-s", stack]));
  return (JSON.parse(stdout) as Preview).steps
    .filter(({ op }) => op !== "same")
    .map(({ op, urn }) => `${op} ${urn.split("::")[2]?.split("$").pop()} ${urn.split("::")[3]}`);
}

const bookkeeping = ["ClusterReady ready", "MachinesTidy tidy", "Settings settings"].map(
  (each) => `update drover:index:${each}`,
);

let before: Record<string, ContainerStart>;

beforeAll(async () => {
  await LocalCluster.withDemo();
  before = await runningContainers(stack);
});
afterAll(async () => {
  writeFileSync(configFile(stack), config);
  await (await LocalCluster.running()).scaleDemo(2);
});

describe("slaves 2 -> 3", () => {
  beforeAll(() => setSlaves(3));

  it("the preview only creates the slave and updates the readiness check", async () => {
    const steps = await preview();
    expect(steps).toContain("create docker:index/container:Container slave-002");
    const others = steps.filter((step) => !/^create \S+ slave-002/.test(step));
    expect(others.sort()).toEqual(bookkeeping);
  });

  it("no existing machine is restarted or replaced", async () => {
    await up("add a slave");
    const { "slave-002": added, ...others } = await runningContainers(stack);
    expect(others).toEqual(before);
    expect(added).toBeDefined();
  });

  it("the new slave registers and gets tasks", async () => {
    const cluster = await LocalCluster.running();
    expect(await registeredSlaves(cluster)).toEqual(["10.76.0.20", "10.76.0.21", "10.76.0.22"]);
    const tasks = await cluster.scaleDemo(6);
    expect(tasks.filter(({ host }) => host === "10.76.0.22")).toHaveLength(2);
  });
});

describe("slaves 3 -> 2", () => {
  it("the preview removes exactly slave-002", async () => {
    await setSlaves(2);
    const steps = await preview();
    expect(steps).toContain("delete docker:index/container:Container slave-002");
    const others = steps.filter((step) => !/^delete \S+ slave-002/.test(step));
    expect(others.sort()).toEqual(bookkeeping);
  });

  it("the slave is drained with no failed request, and the other machines are unchanged", async () => {
    const cluster = await LocalCluster.running();
    const load = new Load(cluster.frontDoor, "demo-nginx", 600);
    await up("remove a slave").finally(() => load.stop());
    expect(load.failures).toEqual([]);
    expect(await runningContainers(stack)).toEqual(before);
    expect(await registeredSlaves(cluster)).toEqual(["10.76.0.20", "10.76.0.21"]);
    // No wait: the replacements were healthy before the slave was deleted.
    const tasks = await cluster.healthyTasks(6, 1);
    expect(new Set(tasks.map(({ host }) => host))).toEqual(new Set(["10.76.0.20", "10.76.0.21"]));
  });
});

it("an invalid value stops the update and leaves the cluster unchanged", async () => {
  await setSlaves(-1);
  const { code, output } = await pulumi(["up", "--yes", "--skip-preview", "-s", stack]);
  expect(code).not.toBe(0);
  expect(output).toContain("drover:slaves: -1 is invalid; it must be 0 or more");
  expect(await runningContainers(stack)).toEqual(before);
});
