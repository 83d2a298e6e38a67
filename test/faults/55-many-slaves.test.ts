import { readFileSync, writeFileSync } from "node:fs";
import { afterAll, expect, it } from "vitest";
import { configFile } from "../../cli/pulumi/stack";
import { type CommandResult, pulumi, succeeded } from "../cluster/support/cli";
import { ensure, until } from "../cluster/support/until";
import { Cluster, stack } from "./support/cluster";
import { Ledger } from "./support/ledger";
import { underFault } from "./support/under-fault";

const config = readFileSync(configFile(stack), "utf8");
afterAll(() => writeFileSync(configFile(stack), config));

async function haveSlaves(count: number): Promise<CommandResult> {
  await succeeded(pulumi(["config", "set", "slaves", String(count), "-s", stack]));
  const ran = await succeeded(pulumi(["up", "--yes", "--skip-preview", "-s", stack], { timeoutSeconds: 600 }));
  console.log(`to ${count} slaves: ${ran.seconds.toFixed(1)} s`);
  return ran;
}

it("eleven slaves are added at once, and all register", async () => {
  await haveSlaves(13);
  const { door } = await Cluster.running();
  expect(await door.mesos("/state")).toMatchObject({ activated_slaves: 13 });
  await haveSlaves(5);
});

it("three of five slaves go, and their instances are healthy on the others", () =>
  underFault({
    async happens({ door }) {
      const path = `/v2/apps/${Ledger.app}`;
      const look = () => door.marathon<{ app: { tasksHealthy: number; deployments: object[] } }>(path);
      const change = async (instances: number) => {
        await door.marathon(path, { method: "PUT", body: { instances } });
        await until(`${instances} instances`, 120, async () => {
          const { app } = await look();
          ensure(app.tasksHealthy === instances && app.deployments.length === 0, app.tasksHealthy);
          return true;
        });
      };
      await change(5);
      const { output } = await haveSlaves(2);
      // Pulumi may print a line twice.
      expect.soft([...new Set(output.match(/\S+(?=-drain deleted \()/g))]).toHaveLength(3);
      expect((await look()).app.tasksHealthy).toBe(5);
      await change(2);
    },
  }));
