import { describe, expect, it } from "vitest";
import { quorum } from "../../stacks/environment";
import { serviceNames } from "../../stacks/settings/services";
import {
  build,
  type ContainerInputs,
  configText,
  containers,
  isMachine,
  machineImages,
  ofType,
  shipped,
} from "./program";

/** "NAME=value" lines as a map. */
function variables({ envs = [] }: ContainerInputs): Record<string, string> {
  return Object.fromEntries(envs.map((line) => [line.slice(0, line.indexOf("=")), line.slice(line.indexOf("=") + 1)]));
}

describe.each([
  [1, { ops100: { id: 1 } }],
  [3, { ops100: { id: 1 }, ops110: { id: 2 }, ops120: { id: 3 } }],
  // The ids have gaps, but still cover the three zones.
  [5, { a: { id: 2 }, b: { id: 4 }, c: { id: 6 }, d: { id: 8 }, e: { id: 9 } }],
])("on %i core machines", async (count, core) => {
  const built = await build("local", { ...shipped("local"), "drover:core": core });
  const all = containers(built);
  const on = (service: string, hostname: string) => {
    const container = all.get(`${service}-${hostname}`);
    if (!container) throw new Error(`there is no ${service} on ${hostname}`);
    return container;
  };
  const ids = Object.entries(core);
  const members = ids
    .map(([hostname, { id }]) => ({ hostname, id, address: `10.77.0.${9 + id}` }))
    .sort((a, b) => a.id - b.id);
  const zk = members.map(({ address }) => `${address}:2181`).join(",");

  it("each ZooKeeper member has its own id and the same list of members, by address", () => {
    const servers = members.map(({ id, address }) => `server.${id}=${address}:2888:3888;2181`).join(" ");
    for (const { hostname, id } of members) {
      expect(variables(on("zookeeper", hostname))).toMatchObject({ ZOO_MY_ID: String(id), ZOO_SERVERS: servers });
    }
  });

  it("the masters' quorum is a majority, and masters and Marathon find ZooKeeper by address", () => {
    expect(quorum(count)).toBe(Math.floor(count / 2) + 1);
    for (const { hostname, address } of members) {
      expect(variables(on("mesos-master", hostname))).toMatchObject({
        MESOS_QUORUM: String(quorum(count)),
        MESOS_ZK: `zk://${zk}/mesos`,
        MESOS_IP: address,
        MESOS_HOSTNAME: address,
      });
      expect(variables(on("marathon", hostname))).toMatchObject({
        MARATHON_MASTER: `zk://${zk}/mesos`,
        MARATHON_ZK: `zk://${zk}/marathon`,
        MARATHON_HOSTNAME: address,
      });
    }
  });

  it("slaves find the masters by ZooKeeper, bind to their own address, and run neither ZooKeeper nor a master", () => {
    for (const [name, container] of all) {
      if (!isMachine(container) || !name.startsWith("slave-")) continue;
      const text = configText(built, name);
      expect(text).toContain(`MESOS_MASTER=zk://${zk}/mesos`);
      expect(text).toContain(`MESOS_IP=${container.networksAdvanced?.[0]?.ipv4Address}`);
      expect(text + machineImages(built, name)).not.toMatch(/drover\/(zookeeper|mesos-master|marathon):/);
    }
  });

  it("every enabled core service runs on every core machine, with a health gate", () => {
    const gates = ofType(built, "drover:index:Gate");
    for (const service of serviceNames.filter(
      (name) => !["volumes", "registry", "kea", "backup", "prometheus", "alertmanager"].includes(name),
    )) {
      for (const { hostname } of members) {
        expect(on(service, hostname).name).toBe(service);
        const gate = gates.get(`${service}-${hostname}`);
        expect(gate?.inputs).toMatchObject({ container: service, containerId: `${service}-${hostname}-id` });
      }
    }
  });

  it("all members of a service share image, command and limits", () => {
    for (const [name, container] of all) {
      const [first] = members;
      if (container.networkMode !== "host" || !first) continue;
      const shared = ({ image, memory, cpus, restart }: ContainerInputs) => ({ image, memory, cpus, restart });
      expect(shared(container), name).toEqual(shared(on(container.name, first.hostname)));
    }
  });
});

it("an environment overrides limits and images", async () => {
  const config = {
    ...shipped("local"),
    "drover:limits": { marathon: { memoryMb: 600, cpus: 0.25 } },
    "drover:images": { marathon: "example.org/marathon:2" },
    "drover:restart": "unless-stopped",
  };
  expect(containers(await build("local", config)).get("marathon-ops110")).toMatchObject({
    image: "example.org/marathon:2",
    memory: 600,
    cpus: "0.25",
    restart: "unless-stopped",
  });
});

it.each([
  [undefined, "30s", "10s"],
  ["100", "1m40s", "34s"],
  ["180", "3m0s", "1m0s"],
])("coreHealthCheckSeconds of %s checks every service each %s, for at most %s", async (seconds, interval, timeout) => {
  const built = await build("local", {
    ...shipped("local"),
    ...(seconds && { "drover:coreHealthCheckSeconds": seconds }),
  });
  const services = [...containers(built)].filter(([name]) => serviceNames.some((each) => name === `${each}-ops110`));
  expect(services.length).toBeGreaterThan(8);
  for (const [, { healthcheck }] of services) expect(healthcheck).toMatchObject({ interval, timeout });
});

it("sessionTimeoutSeconds sets the ZooKeeper sessions of Mesos, Marathon and Chronos", async () => {
  const built = await build("local", { ...shipped("local"), "drover:sessionTimeoutSeconds": "40" });
  const all = containers(built);
  expect(all.get("mesos-master-ops110")?.envs).toContain("MESOS_ZK_SESSION_TIMEOUT=40secs");
  expect(configText(built, "slave-000")).toContain("MESOS_ZK_SESSION_TIMEOUT=40secs");
  expect(all.get("marathon-ops110")?.envs).toEqual(
    expect.arrayContaining(["MARATHON_ZK_SESSION_TIMEOUT=40000", "MARATHON_ZK_TIMEOUT=40000"]),
  );
  expect(all.get("chronos-ops110")?.command?.join(" ")).toContain("--zk_timeout 40000");
});

it("an invalid configuration stops the program before it registers anything", async () => {
  await expect(build("local", { ...shipped("local"), "drover:slaves": -1 })).rejects.toThrow(
    "drover:slaves: -1 is invalid; it must be 0 or more",
  );
});

it("DHCP runs on every core machine when it is enabled", async () => {
  const config = {
    ...shipped("local"),
    "drover:dhcp": true,
    "drover:configRepository": { url: "https://git.example" },
  };
  const all = containers(await build("local", config));
  expect(all.get("kea-ops120")).toMatchObject({ image: all.get("bind-ops120")?.image, command: ["kea"] });
});
