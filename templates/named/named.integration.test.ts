import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildTestImage, docker } from "@drover/lib/test/image";
import fc from "fast-check";
import { beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { type NamedOptions, renderNamedConf } from "./named-conf";
import { renderZone, type ZoneOptions, zoneFileName } from "./zone";

const named: NamedOptions = {
  domain: "cluster.example",
  networks: ["10.0.0.0/16", "172.17.0.0/16"],
  forwarders: [{ address: "10.0.0.53", port: 53 }],
  mesosDns: [
    { address: "10.0.0.1", port: 8053 },
    { address: "10.0.0.2", port: 8053 },
  ],
  dnssecValidation: true,
  cacheMb: 64,
};
const zone: ZoneOptions = {
  domain: "cluster.example",
  machines: [
    { name: "ops100", address: "10.0.0.1" },
    { name: "ops110", address: "10.0.0.2" },
    { name: "slave-1", address: "10.0.1.1" },
  ],
  core: ["ops100", "ops110"],
  aliases: ["mesos", "marathon"],
  ttlSeconds: 60,
};

let image: string;
beforeAll(async () => {
  image = await buildTestImage("bind");
}, 120_000);

/** Runs the real `named-checkconf -z`, with the zone file where BIND expects it. */
async function check(conf: string, zoneText: string): Promise<string> {
  const dir = await mkdtemp(join(tmpdir(), "named-check-"));
  try {
    await writeFile(join(dir, "named.conf"), conf);
    await writeFile(join(dir, zoneFileName(zone.domain)), zoneText);
    return await docker(
      ...["run", "--rm", "--label", "drover.test=edge", "--volume", `${dir}:/var/lib/bind/current:ro`],
      ...["--entrypoint", "named-checkconf", image, "-z", "/var/lib/bind/current/named.conf"],
    );
  } finally {
    await rm(dir, { recursive: true });
  }
}

describe("BIND accepts the rendered configuration", () => {
  const cases: [string, Partial<NamedOptions>][] = [
    ["with forwarders and validation", {}],
    ["without either", { forwarders: [], dnssecValidation: false }],
  ];
  it.each(cases)("%s", async (_, change) => {
    const output = await check(renderNamedConf({ ...named, ...change }), renderZone(zone));
    expect(output).toMatch(/^zone cluster\.example\/IN: loaded serial \d+$/m);
    expect(output).not.toMatch(/warning|error/i);
  });
});

it("renders any names and networks as valid BIND files, or throws an error that names the value", async () => {
  const mostly = (valid: fc.Arbitrary<string>, ...odd: string[]) =>
    fc.oneof({ weight: 20, arbitrary: valid }, { weight: 3, arbitrary: fc.constantFrom(...odd) }, fc.string());
  const name = mostly(fc.stringMatching(/^[a-z0-9]{1,8}$/), "hosts", "in", "1h", "a-", "*", "a\nb", "x".repeat(63));
  const domain = mostly(fc.domain(), "mesos", "localhost", ...[95, 121, 126].map((n) => `${"a.".repeat(n)}b`));
  const machines = fc.array(fc.record({ name, address: mostly(fc.ipV4(), "010.0.0.1", "::1") }), { maxLength: 3 });
  const network = mostly(fc.constant("10.0.0.0/8"), "0.0.0.0/0", "10.0.0.1/8", "10.0.0.0/08", "10.0.0.0/8/; any");
  const any = fc.record({ domain, machines, aliases: fc.array(name, { maxLength: 2 }), networks: fc.tuple(network) });
  const seed = Date.now();
  const dir = await mkdtemp(join(tmpdir(), "named-check-"));
  onTestFinished(() => rm(dir, { recursive: true }));
  for (const [i, given] of fc.sample(any, { numRuns: 150, seed }).entries()) {
    try {
      const conf = renderNamedConf({ ...named, ...given }).replace(/file ".*"/, `file "${dir}/${i}.db"`);
      const core = given.machines.map((machine) => machine.name);
      await writeFile(join(dir, `${i}.db`), renderZone({ ...zone, ...given, core }));
      await writeFile(join(dir, `${i}.conf`), conf);
    } catch (error) {
      expect((error as Error).message, `seed ${seed}`).toMatch(/^named: .*('.*'|is empty)/s);
    }
  }
  const output = await docker(
    ...["run", "--rm", "--label", "drover.test=edge", "--volume", `${dir}:${dir}:ro`, "--entrypoint", "sh", image],
    ...["-c", `for conf in ${dir}/*.conf; do named-checkconf -z $conf 2>&1 || echo rejected; done`],
  );
  const lines = output.split("\n");
  expect(
    lines.filter((line) => !/: loaded serial \d+$/.test(line)),
    `seed ${seed}`,
  ).toEqual([]);
  expect(lines.length).toBeGreaterThan(15);
}, 60_000);

it("changes the serial exactly when the content changes", () => {
  const serial = (text: string) => / hostmaster (\d+) /.exec(text)?.[1];
  expect(serial(renderZone(zone))).toBe(serial(renderZone({ ...zone })));
  expect(serial(renderZone({ ...zone, aliases: ["mesos"] }))).not.toBe(serial(renderZone(zone)));
  expect(serial(renderZone({ ...zone, serial: 7 }))).toBe("7");
});

describe("rejects and names values that would inject configuration", () => {
  const zones: [string, Partial<ZoneOptions>, RegExp][] = [
    ["machine name", { machines: [{ name: "a\n* A 1.2.3.4", address: "10.0.0.1" }] }, /machine name 'a/],
    ["address", { machines: [{ name: "ops100", address: "10.0.0.1 ; x" }] }, /address of ops100/],
    ["two machines of one name", { machines: [...zone.machines, ...zone.machines] }, /two machines are named 'ops100'/],
    ["alias like a machine", { aliases: ["ops100"] }, /both a machine and an alias/],
    ["unknown core machine", { core: ["ops999"] }, /'ops999' is not among/],
    ["domain", { domain: "Cluster.example" }, /domain 'Cluster/],
  ];
  it.each(zones)("zone: %s", (_, change, message) => {
    expect(() => renderZone({ ...zone, ...change })).toThrow(message);
  });
  const confs: [string, Partial<NamedOptions>, RegExp][] = [
    ["network with host bits", { networks: ["10.0.0.1/16"] }, /network '10.0.0.1\/16'/],
    ["no networks", { networks: [] }, /networks is empty/],
    ["forwarder", { forwarders: [{ address: "one.example", port: 53 }] }, /forwarder 'one/],
    ["mesos-dns's own domain", { domain: "mesos" }, /belongs to mesos-dns/],
  ];
  it.each(confs)("named.conf: %s", (_, change, message) => {
    expect(() => renderNamedConf({ ...named, ...change })).toThrow(message);
  });
});
