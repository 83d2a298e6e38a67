import { readFileSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { configFile } from "../../cli/pulumi/stack";
import { pulumi, succeeded } from "./support/cli";
import { type ContainerStart, runningContainers } from "./support/engine";
import { stack } from "./support/environment";
import { LocalCluster } from "./support/local";
import { registeredSlaves, setSlaves } from "./support/slaves";
import { updated } from "./support/update";

interface Preview {
  steps: { op: string; urn: string }[];
}

const config = readFileSync(configFile(stack), "utf8");
const up = (what: string) => updated(what, pulumi(["up", "--yes", "--skip-preview", "-s", stack]));

/** What an update would do, as `operation type name`, without what stays the same. */
async function preview(): Promise<string[]> {
  const { stdout } = await succeeded(pulumi(["preview", "--json", "-s", stack]));
  return (JSON.parse(stdout) as Preview).steps
    .filter(({ op }) => op !== "same")
    .map(({ op, urn }) => `${op} ${urn.split("::")[2]?.split("$").pop()} ${urn.split("::")[3]}`);
}

let before: Record<string, ContainerStart>;

beforeAll(async () => {
  await LocalCluster.withDemo();
  before = await runningContainers(stack);
});
afterAll(() => writeFileSync(configFile(stack), config));

describe("slaves 2 -> 3", () => {
  beforeAll(() => setSlaves(3));

  it("the preview shows creations only, besides the wait for the cluster", async () => {
    const steps = await preview();
    expect(steps).toContain("create docker:index/container:Container slave-002");
    const others = steps.filter((step) => !/^create \S+ slave-002/.test(step));
    expect(others).toEqual(["update drover:index:ClusterReady ready"]);
  });

  it("no machine that was there is restarted or made anew", async () => {
    await up("one slave more");
    const { "slave-002": added, ...others } = await runningContainers(stack);
    expect(others).toEqual(before);
    expect(added).toBeDefined();
  });

  it("the new slave registers and gets tasks", async () => {
    const cluster = await LocalCluster.running();
    expect(await registeredSlaves(cluster)).toEqual(["10.76.0.20", "10.76.0.21", "10.76.0.22"]);
    // As many as leave room on no two slaves alone.
    const tasks = await cluster.scaleDemo(9);
    expect(tasks.map(({ host }) => host)).toContain("10.76.0.22");
  });
});

describe("slaves 3 -> 2", () => {
  it("the preview removes exactly slave-002", async () => {
    await (await LocalCluster.running()).scaleDemo(2);
    await setSlaves(2);
    const steps = await preview();
    expect(steps).toContain("delete docker:index/container:Container slave-002");
    const others = steps.filter((step) => !/^delete \S+ slave-002/.test(step));
    expect(others).toEqual(["update drover:index:ClusterReady ready"]);
  });

  it("the other machines stay as they are, and Mesos forgets the slave", async () => {
    await up("one slave less");
    expect(await runningContainers(stack)).toEqual(before);
    expect(await registeredSlaves(await LocalCluster.running())).toEqual(["10.76.0.20", "10.76.0.21"]);
  });
});

it("a value that is not allowed stops the update, and the cluster stays", async () => {
  await setSlaves(-1);
  const { code, output } = await pulumi(["up", "--yes", "--skip-preview", "-s", stack]);
  expect(code).not.toBe(0);
  expect(output).toContain("drover:slaves: -1 is not allowed; it must be: 0 or more");
  expect(await runningContainers(stack)).toEqual(before);
});
