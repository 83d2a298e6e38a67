import { nodeExporterPort } from "@drover/lib/ports";
import { buildTestImage, docker } from "@drover/lib/test/image";
import { afterAll, beforeAll, expect, it } from "vitest";
import { exec } from "../../cli/host/exec";
import { bastionGate } from "../../plugins/drover/machine-config/health-gates";
import { MachineConfigurator } from "../../plugins/drover/machine-config/machine";
import { Rollout } from "../../plugins/drover/machine-config/rollout";
import { baseParts, Machines } from "../../plugins/drover/test/machines";
import { until } from "../../test/cluster/support/until";
import { nodeExporter } from "./node-exporter";

const broken = "drover-test/node-exporter:broken";
let machines: Machines;

const metrics = () => machines.run(1, `curl -fsS http://127.0.0.1:${nodeExporterPort}/metrics`);

beforeAll(async () => {
  const working = `${await buildTestImage("node-exporter")}:latest`;
  const damage = "rm /bin/node_exporter && printf '#!/bin/sh\\nexec sleep infinity\\n' >/bin/node_exporter";
  const input = `FROM ${working}\nUSER root\nRUN ${damage}\n`;
  await exec("docker", ["build", "--quiet", "--force-rm", "--tag", broken, "-"], { input, timeoutMs: 120_000 });
  machines = await Machines.make("exporter");
  await machines.boot(1, [nodeExporter(working)]);
  await until("the first metrics", 60, metrics);
}, 600_000);
afterAll(() => Promise.all([machines?.remove(), docker("image", "rm", broken)]));

it("an image whose exporter runs but serves nothing is rolled back", async () => {
  const machine = new MachineConfigurator(machines.target(1), 20, () => {});
  const configuration = { parts: [...baseParts, nodeExporter(broken)], serial: 2, neighbour: machines.address(1) };

  const update = new Rollout(1).configure(machine, configuration, [broken], bastionGate, () => {});

  await expect(update).rejects.toThrow(/drover-node-exporter.service does not work.*m1 was rolled back/s);
  expect(await metrics()).toContain("node_load1");
});
