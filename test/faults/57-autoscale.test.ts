import { readFileSync, writeFileSync } from "node:fs";
import type { App } from "@drover/lib/marathon/types";
import { expect, it, onTestFinished } from "vitest";
import { parseDocument } from "yaml";
import { configFile, outputs } from "../../cli/pulumi/stack";
import { type CommandResult, run, succeeded } from "../cluster/support/cli";
import { ensure, until } from "../cluster/support/until";
import { FaultCluster, stack } from "./support/cluster";
import { underFault } from "./support/under-fault";

/** A running job keeps its slave, and the ledger's job runs every few seconds. So this repeats, as a timer would. */
async function autoscaleBetweenJobs(options: string[]): Promise<CommandResult> {
  return until("`autoscale` to find no running job", 1_200, async () => {
    const result = await run("./drover", ["autoscale", stack, ...options], { timeoutSeconds: 900 });
    return /ledger is running on/.test(result.output) ? undefined : result;
  });
}

const autoscale = async (...options: string[]) =>
  (await succeeded(autoscaleBetweenJobs(["--min=2", "--max=3", ...options]))).output;

it("`autoscale` adds a slave for a pending task, and removes it when the task is deleted", () =>
  underFault({
    async inject({ frontDoor }) {
      const path = "/v2/apps/large?force=true";
      await frontDoor.marathon(path, { method: "PUT", body: { cmd: "sleep 600", cpus: 4, mem: 32 } });
      await expect.poll(() => autoscale("--dry-run"), { timeout: 30_000 }).toContain("scaling to 3");
      expect(await autoscale("--cool-down=86400")).toContain("not scaling, because");
      await autoscale("--cool-down=0");
      await until("the large task", 60, async () => {
        const { app } = await frontDoor.marathon<{ app: { tasksRunning: number } }>(path);
        ensure(app.tasksRunning === 1, app.tasksRunning);
        return true;
      });
      await frontDoor.marathon(path, { method: "DELETE" });
      await expect.poll(() => autoscale("--dry-run"), { timeout: 30_000 }).toContain("scaling to 2");
      await succeeded(run("./drover", ["drain", "slave-002", "-e", stack]));
      expect(await autoscale("--dry-run")).toMatch(/not scaling in while .* slave-002\n.*no change/);
      await succeeded(run("./drover", ["undrain", "slave-002", "-e", stack]));
      await autoscale("--cool-down=0");
      expect((await outputs(stack)).slaves).toBe(2);
    },
    keepsTasks: true,
  }));

const tryAutoscale = (...options: string[]) => autoscaleBetweenJobs(["--cool-down=0", ...options]);

/** Deploys an app for the duration of a test, and waits until it is up. @returns a function that lists its task ids */
async function deploy({ frontDoor }: FaultCluster, id: string, definition: object): Promise<() => Promise<string[]>> {
  const path = `/v2/apps/${id}?force=true`;
  const current = async () => (await frontDoor.marathon<{ app: App }>(path)).app;
  await frontDoor.marathon(path, { method: "PUT", body: { cmd: "sleep 3600", cpus: 0.1, mem: 32, ...definition } });
  onTestFinished(async () => void (await frontDoor.marathon(path, { method: "DELETE" })));
  await expect.poll(async () => (await current()).deployments, { timeout: 180_000, interval: 1_000 }).toEqual([]);
  return async () => ((await current()).tasks ?? []).map((task) => task.id).sort();
}

it("`autoscale` applies nothing while the environment's file has another edit", async () => {
  const { slaves } = (await FaultCluster.running()).outputs;
  const original = readFileSync(configFile(stack), "utf8");
  onTestFinished(() => writeFileSync(configFile(stack), original));
  const edited = parseDocument(original);
  edited.setIn(["config", "drover:blockVolumes", "pending", "sizeGb"], 1);
  writeFileSync(configFile(stack), String(edited));
  const { code, output } = await tryAutoscale(`--min=${slaves + 1}`, `--max=${slaves + 1}`);
  expect(output).toMatch(/other changes are pending \(.*create pending/);
  expect(code).toBe(1);
  expect(readFileSync(configFile(stack), "utf8")).toBe(String(edited));
  expect((await outputs(stack)).slaves).toBe(slaves);
});

it("`autoscale` keeps a slave that a constraint needs", async () => {
  const cluster = await FaultCluster.running();
  const { slaves } = cluster.outputs;
  const tasks = await deploy(cluster, "everywhere", { instances: slaves, constraints: [["hostname", "UNIQUE"]] });
  const before = await tasks();
  const { code, output } = await tryAutoscale("--min=1", `--max=${slaves}`);
  expect(output).toContain("/everywhere cannot move: no other slave meets its constraints");
  expect(code).toBe(0);
  expect(await tasks()).toEqual(before);
  expect((await outputs(stack)).slaves).toBe(slaves);
});

it("`autoscale` cancels a scale-in when an app is not healthy elsewhere, and its task keeps running", async () => {
  const cluster = await FaultCluster.running();
  const { slaves } = cluster.outputs;
  const last = cluster.names("slave").at(-1) ?? "";
  const command = { value: `test "$HOST" = ${cluster.address(last)}` };
  const healthChecks = [
    { protocol: "COMMAND", command, intervalSeconds: 6, timeoutSeconds: 5, maxConsecutiveFailures: 0 },
  ];
  const others = cluster.names("slave").slice(0, -1);
  for (const slave of others) await succeeded(run("./drover", ["drain", slave, "-e", stack], { timeoutSeconds: 600 }));
  const tasks = await deploy(cluster, "pinned", { healthChecks });
  for (const slave of others) await succeeded(run("./drover", ["undrain", slave, "-e", stack]));
  const before = await tasks();

  const { code, output } = await tryAutoscale("--min=1", `--max=${slaves}`);
  expect(output).toMatch(new RegExp(`cannot remove ${last}: still waiting for .*pinned`));
  expect(code).toBe(1);
  await expect.poll(tasks, { timeout: 120_000, interval: 1_000 }).toEqual(before);
  expect((await outputs(stack)).slaves).toBe(slaves);
  expect((await tryAutoscale("--dry-run", `--max=${slaves}`)).output).not.toContain("not scaling in");
});
