import { readFileSync, writeFileSync } from "node:fs";
import { afterAll, expect, it } from "vitest";
import { configFile } from "../../cli/pulumi/stack";
import { type CommandResult, pulumi, succeeded } from "../cluster/support/cli";
import { ensure, until } from "../cluster/support/until";
import { FaultCluster, stack } from "./support/cluster";
import { Ledger } from "./support/ledger";
import { underFault } from "./support/under-fault";

const config = readFileSync(configFile(stack), "utf8");
afterAll(() => writeFileSync(configFile(stack), config));

async function scaleSlaves(count: number): Promise<CommandResult> {
  await succeeded(pulumi(["config", "set", "slaves", String(count), "-s", stack]));
  const result = await succeeded(pulumi(["up", "--yes", "--skip-preview", "-s", stack], { timeoutSeconds: 600 }));
  console.log(`to ${count} slaves: ${result.seconds.toFixed(1)} s`);
  return result;
}

it("eleven slaves are added at once, and all register", async () => {
  await scaleSlaves(13);
  const { frontDoor } = await FaultCluster.running();
  expect(await frontDoor.mesos("/state")).toMatchObject({ activated_slaves: 13 });
  await scaleSlaves(5);
});

it("three of five slaves are removed, and their instances are healthy on the others", () =>
  underFault({
    async inject({ frontDoor }) {
      const path = `/v2/apps/${Ledger.app}`;
      const getApp = () => frontDoor.marathon<{ app: { tasksHealthy: number; deployments: object[] } }>(path);
      const scaleApp = async (instances: number) => {
        await frontDoor.marathon(path, { method: "PUT", body: { instances } });
        await until(`${instances} instances`, 120, async () => {
          const { app } = await getApp();
          ensure(app.tasksHealthy === instances && app.deployments.length === 0, app.tasksHealthy);
          return true;
        });
      };
      await scaleApp(5);
      const { output } = await scaleSlaves(2);
      // Pulumi may print a line twice.
      expect.soft([...new Set(output.match(/\S+(?=-drain deleted \()/g))]).toHaveLength(3);
      expect((await getApp()).app.tasksHealthy).toBe(5);
      await scaleApp(2);
    },
  }));
