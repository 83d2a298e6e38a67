import { readFileSync, writeFileSync } from "node:fs";
import { afterAll, expect, it } from "vitest";
import { configFile } from "../../cli/pulumi/stack";
import { npm, pulumi, succeeded } from "../cluster/support/cli";
import { runningContainers } from "../cluster/support/engine";
import { type FaultCluster, stack } from "./support/cluster";
import { killAt } from "./support/kill-at";
import { underFault } from "./support/under-fault";

const timeoutSeconds = 900;
const config = readFileSync(configFile(stack), "utf8");
const containerIds = "docker ps -aq | sort";
const up = () => npm("up", [stack], { timeoutSeconds });

afterAll(async () => {
  writeFileSync(configFile(stack), config);
  await succeeded(up());
});

const set = (path: string, value: string) =>
  succeeded(pulumi(["config", "set", "--path", `drover:${path}`, value, "-s", stack]));

/** An update that waits for a health gate to time out. The cluster's `readyTimeoutSeconds` doubles the setting. */
async function failingUp() {
  await set("gateTimeoutSeconds", "15");
  return up().finally(() => set("gateTimeoutSeconds", "180"));
}

/** The attribute `changed` of each active agent. */
async function changedAttributes({ frontDoor }: FaultCluster): Promise<unknown[]> {
  const { slaves } = await frontDoor.mesos<{ slaves: { active: boolean; attributes: { changed?: string } }[] }>(
    "/slaves",
  );
  return slaves.filter(({ active }) => active).map(({ attributes }) => attributes.changed);
}

it("a new attribute reaches every agent, and recreates no machine and no task", () =>
  underFault({
    async inject(cluster) {
      const before = await runningContainers(stack);
      await set("slave.attributes.changed", "yes");
      await succeeded(up());
      expect(await runningContainers(stack)).toEqual(before);
      expect(await changedAttributes(cluster)).toEqual(cluster.names("slave").map(() => "yes"));
    },
    keepsTasks: true,
  }));

it("the next update finishes a rolling update that was killed", () =>
  underFault({
    async inject(cluster) {
      // An agent that loses an attribute's value is drained and registers again.
      await set("slave.attributes.changed", "again");
      await killAt(/slave-\d+-config .*restart mesos-agent/, stack);
      await succeeded(up());
      expect(await changedAttributes(cluster)).toEqual(cluster.names("slave").map(() => "again"));
    },
  }));

it("a broken core service image stops at the first machine, and reverting the setting recovers", () =>
  underFault({
    async inject(cluster) {
      const before = readFileSync(configFile(stack), "utf8");
      const broken = "nginx:latest";
      await set("images.marathon", broken);
      const { code, output } = await failingUp();
      expect(code).not.toBe(0);
      expect(output).toMatch(/marathon on ops100 is not healthy \(.*:8080 was refused\) 30 s after its change/);
      expect(output).toContain(`To roll back, restore the previous value and run \`drover up ${stack}\``);
      const inspections = cluster
        .names("core")
        .map((hostname) => cluster.on(hostname, "docker inspect -f '{{.Config.Image}}' marathon || true"));
      const images = (await Promise.all(inspections)).map((image) => image.trim());
      expect(images.slice(1)).not.toContain(broken);
      writeFileSync(configFile(stack), before);
      await succeeded(up());
    },
  }));

it("a ZooKeeper update stops no server while another is down, and succeeds once that one is updated first", () =>
  underFault({
    async inject(cluster) {
      const member = (hostname: string) =>
        cluster.on(hostname, "docker inspect -f '{{.Id}} {{.State.StartedAt}}' zookeeper");
      const members = () => Promise.all(cluster.names("core").map(member));
      const before = await members();
      // The heap follows the limit, so the containers are replaced.
      await set("limits.zookeeper.memoryMb", "900");
      await cluster.on("ops120", "docker stop zookeeper");
      try {
        const { code, output } = await failingUp();
        expect(code).not.toBe(0);
        expect(output).toMatch(
          /cannot update zookeeper on ops100 without losing quorum.*ZooKeeper on ops120 is not serving/,
        );
        expect(await members()).toEqual(before);
        const [, target = ""] = /--target '(\S+ops120)'/.exec(output) ?? [];
        await succeeded(pulumi(["up", "--yes", "--skip-preview", "-s", stack, "--target", target]));
        const [first, second, third] = await members();
        expect([first, second]).toEqual(before.slice(0, 2));
        expect(third).not.toBe(before[2]);
      } finally {
        await cluster.on("ops120", "docker start zookeeper");
      }
      await succeeded(up());
      const idOf = (line: string) => line.split(" ")[0];
      expect((await members()).map(idOf).filter((id) => before.map(idOf).includes(id))).toEqual([]);
    },
    keepsTasks: true,
  }));

it("a broken Mesos image reaches only one master, even when the update is repeated", () =>
  underFault({
    async inject(cluster) {
      const before = readFileSync(configFile(stack), "utf8");
      const machines = await runningContainers(stack);
      const ids = () => Promise.all(cluster.names("core").map((hostname) => cluster.on(hostname, containerIds)));
      const services = await ids();
      await set("images.mesos", "nginx:latest");
      await set("slave.attributes.changed", "with-the-version");
      await set("limits.marathon.memoryMb", "700");
      const { code, output } = await failingUp();
      expect(code).not.toBe(0);
      expect(output).toContain("mesos-master on ops100 is not healthy");
      await killAt(/waiting for mesos-master on ops100: not healthy/, stack);
      expect((await ids()).slice(1)).toEqual(services.slice(1));
      expect(await runningContainers(stack)).toEqual(machines);
      writeFileSync(configFile(stack), before);
      await succeeded(up());
    },
    keepsTasks: true,
  }));
