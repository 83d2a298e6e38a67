import { shellCommand } from "@drover/lib/ssh/shell";
import { afterAll, beforeAll, expect, it } from "vitest";
import { run, succeeded } from "./support/cli";
import { stack } from "./support/environment";
import { LocalCluster } from "./support/local";
import { onMachine } from "./support/machine";
import { LimitsTrial, limitScenarios, protectsServices, survivesAgentRestart } from "./support/task-limits";

let trial: LimitsTrial;
beforeAll(async () => {
  const cluster = await LocalCluster.running();
  const onSlave = (script: string) =>
    onMachine(stack, cluster.outputs, cluster.slaves()[0] ?? "", shellCommand(["sudo", "sh", "-c", script]));
  trial = await LimitsTrial.open({ stack, onSlave });
  await trial.startNeighbour();
});
afterAll(() => trial?.close());

it.concurrent.each(Object.entries(limitScenarios))("%s", (_title, scenario) => scenario(trial));

it("a task without a memory limit is stopped by that of all tasks together", () => protectsServices(trial));

it("meanwhile a neighbouring app loses no request, and the agent does not restart", () => trial.expectUndisturbed());

it("`top` lists the neighbour with its memory and its limit", async () => {
  const { stdout } = await succeeded(run("./drover", ["top"]));
  expect(stdout).toMatch(/^limits-neighbour +\w{8} +slave-000 +[\d.]+ +0\.10 +- +\d+ MB +32 MB +\d+%$/m);
});

it("a task and its limit survive the agent's restart", () => survivesAgentRestart(trial));
