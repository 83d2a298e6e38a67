import { rmSync } from "node:fs";
import { beforeAll, expect, it, onTestFinished } from "vitest";
import { secretsIn } from "../../cli/diagnose/secrets";
import { exec } from "../../cli/host/exec";
import { exportState } from "../../cli/pulumi/deployment";
import { RunningCommand, run, succeeded } from "./support/cli";
import { stack } from "./support/environment";
import { LocalCluster } from "./support/local";
import { onMachine } from "./support/machine";
import { ensure, until } from "./support/until";

let cluster: LocalCluster;
beforeAll(async () => {
  cluster = await LocalCluster.running();
});

it("`drover verify` passes after an interrupted run, and cleans up", async () => {
  const killed = new RunningCommand("./drover", ["verify"]);
  await until("the app of a verification", 60, async () => {
    const { status } = await cluster.frontDoor.request("marathon", "/v2/apps/drover-verify", { password: true });
    ensure(status === 200, status);
    return true;
  });
  killed.kill();
  await killed.ended;
  const { stdout, seconds } = await succeeded(run("./drover", ["verify"]));
  console.log(`drover verify: ${seconds.toFixed(1)} s\n${stdout}`);
  expect(stdout.match(/^ {2}ok {2,}[a-z ]+? {2}/gm)?.map((line) => line.slice(6).trim())).toEqual([
    ...["app", "by name", "by port", "data", "job", "end"],
  ]);
  const left = "docker volume ls -q; ls /mnt/gv0";
  expect(await onMachine(stack, cluster.outputs, "slave-000", left)).not.toContain("drover-verify");
  const { apps } = await cluster.frontDoor.marathon<{ apps: { id: string }[] }>("/v2/apps");
  expect(apps.map(({ id }) => id)).not.toContain("/drover-verify");
});

it("`drover diagnose` collects every machine's logs and no secret", async () => {
  const { stdout, seconds } = await succeeded(run("./drover", ["diagnose"]));
  const archive = stdout.trim();
  onTestFinished(() => rmSync(archive));
  const tar = (words: string) => exec("tar", [words, archive], { timeoutMs: 60_000 });
  const names = await tar("-tzf");
  const ofCore = ["ops120/marathon.log", "ops100/zookeeper.txt", "ops110/glusterd.log"];
  for (const name of [...ofCore, "slave-001/mesos-agent.log", "mesos.json"]) {
    expect(names).toContain(`/${name}\n`);
  }
  const texts = await tar("-xzOf");
  console.log(`drover diagnose: ${seconds.toFixed(1)} s, ${(texts.length / 1e6).toFixed(1)} MB of text`);
  const secrets = secretsIn(await exportState(stack));
  expect(secrets).toContain(cluster.outputs.credentials.password);
  expect(secrets.filter((secret) => texts.includes(secret)).map((secret) => secret.slice(0, 4))).toEqual([]);
  expect(texts).toContain("Nothing is missing.");
});
