import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { mesosPrograms } from "@drover/lib/test/mesos-programs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type CommandResult, run, succeeded } from "./support/cli";
import { docker } from "./support/engine";
import { stack } from "./support/environment";
import { LocalCluster } from "./support/local";
import { onMachine } from "./support/machine";

const name = "of-registry";
const inCluster = `docker.marathon.mesos:5000/${name}`;
const slave = "slave-000";
const scratch = mkdtempSync(join(tmpdir(), "drover-registry-"));
let cluster: LocalCluster;

const drover = (...words: string[]): Promise<CommandResult> => run("./drover", words);

/** The app's tasks, keyed by image. */
const running = (image: string) =>
  onMachine(stack, cluster.outputs, slave, `docker ps --quiet --no-trunc --filter ancestor=${image}`);

beforeAll(async () => {
  cluster = await LocalCluster.running();
  // A minimal image whose program only sleeps.
  const folder = join(scratch, name);
  mkdirSync(folder);
  copyFileSync(join(await mesosPrograms(), "libexec/pod-network.tar"), join(folder, "program.tar"));
  writeFileSync(join(folder, "Dockerfile"), 'FROM scratch\nADD program.tar /\nENTRYPOINT ["/hold"]\n');
});
afterAll(async () => {
  rmSync(scratch, { recursive: true });
  await drover("remove", name, "--yes");
  await succeeded(drover("scale", "docker", "1"));
  const repository = `/var/lib/registry/docker/registry/v2/repositories/${name}`;
  const forget = `rm -rf ${repository} && docker-registry garbage-collect /etc/docker/registry/write.yml`;
  await succeeded(drover("exec", "docker", "--", "sh", "-c", forget));
  await onMachine(stack, cluster.outputs, slave, `docker rmi --force $(docker images --quiet ${inCluster})`);
  await docker("rmi", inCluster);
});

it("slaves pull a pushed image, and start it while the registry is down", async () => {
  const { stdout } = await succeeded(drover("push", join(scratch, name)));
  const image = stdout.trim();
  expect(image).toMatch(new RegExp(`^${inCluster}@sha256:[0-9a-f]{64}$`));
  const app = {
    id: name,
    cpus: 0.1,
    mem: 32,
    // No port, so `deploy` does not wait for a route.
    portDefinitions: [],
    constraints: [["machine", "CLUSTER", slave]],
    container: { type: "DOCKER", docker: { image } },
  };
  const file = join(scratch, "app.json");
  writeFileSync(file, JSON.stringify(app));
  await succeeded(drover("deploy", file));
  const first = await running(image);
  expect(first).not.toBe("");

  await succeeded(drover("scale", "docker", "0"));
  await succeeded(drover("restart", name));
  const second = await running(image);
  expect(second).not.toBe("");
  expect(second).not.toBe(first);
});
