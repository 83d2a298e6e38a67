import { readFileSync, writeFileSync } from "node:fs";
import { afterAll, expect, it } from "vitest";
import { baseImage } from "../../cli/images/base-image";
import { configFile } from "../../cli/pulumi/stack";
import { npm, succeeded } from "../cluster/support/cli";
import { docker, dockerObjectsOf } from "../cluster/support/engine";
import { useCopyOf } from "../cluster/support/environment-copy";
import { until } from "../cluster/support/until";

const ci = useCopyOf("ci");
const config = readFileSync(configFile(ci), "utf8");
const foreign = "drover-test-foreign";

afterAll(() => docker("rm", "-f", foreign));

it("a first `up` reports the machine that is unreachable after the timeout, and the next one resumes", async () => {
  const timeout = '  drover:readyTimeoutSeconds: "20"\n';
  writeFileSync(configFile(ci), config + timeout);
  const rule = (action: string) =>
    docker("exec", `drover-${ci}-ops100`, ...`iptables -w -t raw ${action} PREROUTING -i eth0 -j DROP`.split(" "));
  const first = npm("up", [ci]);
  await until("the machine", 120, () => rule("-I"));
  const { code, output } = await first;
  expect(code).toBe(1);
  expect(output).toMatch(/ops100 is not ready after 20 s: SSH .*boot log/);
  await rule("-D");
  writeFileSync(configFile(ci), readFileSync(configFile(ci), "utf8").replace(timeout, ""));
  await succeeded(npm("up", [ci]));
});

it("`down` tolerates a deleted machine, and reports a foreign container on the network without stopping it", async () => {
  await docker("rm", "-f", `drover-${ci}-ops100`);
  await docker("run", "-d", "--name", foreign, "--network", `drover-${ci}-network`, baseImage, "sleep", "600");
  const { code, output } = await npm("down", [ci, "--yes"]);
  expect(code).toBe(1);
  expect(output).toContain(`still has ${foreign}`);
  expect(await docker("ps", "--format", "{{.Names}}")).toContain(foreign);
  await docker("network", "disconnect", `drover-${ci}-network`, foreign);
  await succeeded(npm("down", [ci, "--yes"]));
  expect(await dockerObjectsOf(ci)).toEqual([]);
});
