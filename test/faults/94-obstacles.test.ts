import { readFileSync, writeFileSync } from "node:fs";
import { afterAll, expect, it } from "vitest";
import { configFile } from "../../cli/pulumi/stack";
import { baseImage } from "../../cli/steps/base-image";
import { npm, succeeded } from "../cluster/support/cli";
import { docker, dockerObjectsOf } from "../cluster/support/engine";
import { until } from "../cluster/support/until";

const config = readFileSync(configFile("ci"), "utf8");
const stranger = "drover-test-stranger";

afterAll(async () => {
  await docker("rm", "-f", stranger);
  await npm("down", ["ci", "--yes"]);
  writeFileSync(configFile("ci"), config);
});

it("a first `up` names the machine that cannot be reached within its limit, and the next one goes on", async () => {
  const limit = '  drover:readyTimeoutSeconds: "20"\n';
  writeFileSync(configFile("ci"), config + limit);
  const rule = (action: string) =>
    docker("exec", "drover-ci-ops100", ...`iptables -w -t raw ${action} PREROUTING -i eth0 -j DROP`.split(" "));
  const first = npm("up", ["ci"]);
  await until("the machine", 120, () => rule("-I"));
  const { code, output } = await first;
  expect(code).toBe(1);
  expect(output).toMatch(/ops100 is not ready after 20 s: SSH .*boot log/);
  await rule("-D");
  writeFileSync(configFile("ci"), readFileSync(configFile("ci"), "utf8").replace(limit, ""));
  await succeeded(npm("up", ["ci"]));
});

it("`down` with a machine gone and a stranger on the network: it names him, and leaves him running", async () => {
  await docker("rm", "-f", "drover-ci-ops100");
  await docker("run", "-d", "--name", stranger, "--network", "drover-ci-network", baseImage, "sleep", "600");
  const { code, output } = await npm("down", ["ci", "--yes"]);
  expect(code).toBe(1);
  expect(output).toContain(`still has ${stranger}`);
  expect(await docker("ps", "--format", "{{.Names}}")).toContain(stranger);
  await docker("network", "disconnect", "drover-ci-network", stranger);
  await succeeded(npm("down", ["ci", "--yes"]));
  expect(await dockerObjectsOf("ci")).toEqual([]);
});
