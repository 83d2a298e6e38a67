import { readFileSync } from "node:fs";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { environmentIn } from "../cli/config/environment";
import {
  coreAddress,
  formatAddress,
  maxCoreId,
  parseSubnet,
  slaveAddress,
  slaveCapacity,
  slaveName,
} from "./addresses";
import { environmentOf, quorum } from "./environment";

const problem = (config: Record<string, string>) => {
  try {
    environmentOf("test", config);
  } catch (error) {
    return (error as Error).message;
  }
  return "accepted";
};

describe("an invalid configuration", () => {
  it.each([
    [
      "DHCP without a repository",
      { "drover:dhcp": "true" },
      "drover:dhcp: true is invalid; its configuration comes from a repository: name one in configRepository.url",
    ],
    [
      "an unknown key",
      { "drover:slavs": "2" },
      "drover:slavs: unknown key, did you mean slaves? Valid keys: cloud, slaves,",
    ],
    [
      "an unknown nested key",
      { "drover:frontDoor": '{"htpPort":1}' },
      "drover:frontDoor.htpPort: unknown key, did you mean httpPort?",
    ],
    [
      "an unknown service",
      { "drover:limits": '{"zokeeper":{}}' },
      "drover:limits.zokeeper: unknown key, did you mean zookeeper?",
    ],
    ["too few slaves", { "drover:slaves": "-1" }, "drover:slaves: -1 is invalid; it must be 0 or more"],
    [
      "a fractional number of slaves",
      { "drover:slaves": "1.5" },
      "drover:slaves: 1.5 is invalid; it must be a whole number",
    ],
    ["a word for a number", { "drover:slaves": "two" }, 'drover:slaves: "two" is invalid; it must be a number'],
    ["two core machines", { "drover:core": '{"a":{"id":1},"b":{"id":2}}' }, "it must be 1, 3 or 5 machines"],
    [
      "a duplicate id",
      { "drover:core": '{"a":{"id":1},"b":{"id":1},"c":{"id":2}}' },
      "it must be machines with different ids",
    ],
    [
      "a core machine named like a slave",
      { "drover:core": '{"slave-000":{"id":1}}' },
      "it must be names other than slave-",
    ],
    [
      "a network too small",
      { "drover:network": '{"subnet":"10.1.0.0/27"}', "drover:slaves": "12" },
      "10.1.0.0/27 is too small: it has addresses for 11 slaves in addition to the core machines, but the environment needs 12",
    ],
    [
      "a network too small for the core",
      { "drover:network": '{"subnet":"10.1.0.0/28"}', "drover:slaves": "0" },
      "10.1.0.0/28 is too small",
    ],
    [
      "a network with host bits",
      { "drover:network": '{"subnet":"10.1.0.1/24"}' },
      'drover:network.subnet: "10.1.0.1/24" is invalid; it must be an IPv4 network',
    ],
    [
      "a space in the domain",
      { "drover:domain": "my cluster.test" },
      'drover:domain: "my cluster.test" is invalid; it must be a DNS domain',
    ],
    ["an unknown cloud", { "drover:cloud": "mars" }, 'drover:cloud: "mars" is invalid; it must be one of docker'],
    [
      "a longer session than ZooKeeper grants",
      { "drover:volumes": '{"graceSeconds":41}' },
      "drover:volumes.graceSeconds: 41 is invalid; it must be at most 40, the longest session that ZooKeeper grants",
    ],
    [
      "a reserve that the detected offer ignores",
      {
        "drover:cloud": "machines",
        "drover:taskLimits": '{"reservedMemoryMb":3072}',
      },
      "drover:taskLimits.reservedMemoryMb: 3072 is invalid; it must be at most 1024, unless you set drover:slave.memoryMb",
    ],
    ["the same port twice", { "drover:frontDoor": '{"httpPort":80,"httpsPort":80}' }, "it must be two different ports"],
  ])("%s", (_what, config, message) => {
    expect(problem(config)).toContain(message);
  });

  it("reports all problems at once", () => {
    const message = problem({ "drover:slaves": "-1", "drover:domain": "x" });
    expect(message).toContain("drover:slaves");
    expect(message).toContain("drover:domain");
    expect(message).toMatch(/^stacks\/Pulumi\.test\.yaml cannot be used:/);
  });
});

describe("the shipped environments", () => {
  it.each([
    ["local", 3, 2],
    ["ci", 1, 1],
  ])("%s", (name, core, slaves) => {
    const environment = environmentIn(name, readFileSync(`stacks/Pulumi.${name}.yaml`, "utf8"));
    expect(environment.core).toHaveLength(core);
    expect(environment.slaves).toHaveLength(slaves);
  });
});

describe("names and addresses", () => {
  const subnets = fc
    .record({ prefix: fc.integer({ min: 16, max: 27 }), seed: fc.nat(0xffff) })
    .map(({ prefix, seed }) =>
      parseSubnet(
        `${formatAddress(10 * 2 ** 24 + Math.floor((seed * 256) / 2 ** (32 - prefix)) * 2 ** (32 - prefix))}/${prefix}`,
      ),
    );

  it("adding a slave changes no other machine", () => {
    fc.assert(
      fc.property(fc.integer({ min: 0, max: 200 }), (slaves) => {
        const before = environmentOf("test", { "drover:slaves": String(slaves) });
        const after = environmentOf("test", { "drover:slaves": String(slaves + 1) });
        expect(after.slaves.slice(0, slaves)).toEqual(before.slaves);
        expect(after.core).toEqual(before.core);
      }),
    );
  });

  it("are distinct and inside the subnet", () => {
    fc.assert(
      fc.property(subnets, (subnet) => {
        if (!subnet) throw new Error("the generator made no subnet");
        const slaves = Math.min(slaveCapacity(subnet), 300);
        const addresses = [
          ...Array.from({ length: maxCoreId }, (_, i) => coreAddress(subnet, i + 1)),
          ...Array.from({ length: slaves }, (_, i) => slaveAddress(subnet, i)),
        ];
        expect(new Set(addresses).size).toBe(addresses.length);
        const last = slaveAddress(subnet, slaveCapacity(subnet) - 1);
        expect(last).toBe(formatAddress(subnet.base + 2 ** (32 - subnet.prefix) - 2));
      }),
    );
  });

  it("number slaves with at least three digits", () => {
    expect([slaveName(0), slaveName(42), slaveName(1000)]).toEqual(["slave-000", "slave-042", "slave-1000"]);
  });

  it("have a quorum that excludes a split brain", () => {
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 99 }), (machines) => {
        expect(2 * quorum(machines)).toBeGreaterThan(machines);
        expect(2 * (quorum(machines) - 1)).toBeLessThanOrEqual(machines);
      }),
    );
  });
});

describe("a registry login", () => {
  const login = { server: "images.example", username: "ada", password: "hunter2" };
  it.each<[unknown, string]>([
    [{ a: "ada:hunter2" }, "drover:registryLogins.a is invalid; it must be a map"],
    [{ a: { ...login, username: "ada:hunter2" } }, "username is invalid; it must be a user's name, without a colon"],
    [{ a: { ...login, server: "https://ada:hunter2@images.example" } }, "without a scheme or a path"],
    [{ a: { ...login, password: undefined } }, "drover:registryLogins.a.password is required"],
    [{ a: login, b: login }, "drover:registryLogins.a is for the same registry"],
  ])("%j is rejected without showing the password", (logins, message) => {
    const text = problem({ "drover:registryLogins": JSON.stringify(logins) });
    expect(text).toContain(message);
    expect(text).not.toContain("hunter2");
  });
});
