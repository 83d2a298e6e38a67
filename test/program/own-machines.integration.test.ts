import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { build, configText, machineFiles, machineImages, machineParts, machineUnits, ofType, shipped } from "./program";

const folder = mkdtempSync(join(tmpdir(), "drover-own-"));
afterAll(() => rmSync(folder, { recursive: true }));

const key = join(folder, "key");
writeFileSync(key, "-----OWNER'S KEY-----");
const config = shipped("machines");
const settings = config["drover:ownMachines"] as { addresses: Record<string, string> };
const withKey = { ...config, "drover:ownMachines": { ...settings, key } };

const built = await build("machines", withKey);

it("existing servers are set up through the owner's login, and then get their configuration", () => {
  const machines = ofType(built, "drover:index:OwnMachine");
  expect([...machines.keys()].sort()).toEqual(["ops100", "ops110", "ops120", "slave-000", "slave-001"]);
  const { inputs = {}, secret } = machines.get("slave-000") ?? {};
  expect(inputs.login).toMatchObject({ user: "root", address: "192.0.2.20", privateKey: "-----OWNER'S KEY-----" });
  expect(secret?.has("login")).toBe(true);
  expect(machineImages(built, "slave-000").sort()).toEqual(
    ["edge", "haproxy", "mesos", "node-exporter", "registry", "volumes"].map((name) => `drover/${name}:0123456789ab`),
  );
  for (const hostname of machines.keys()) {
    expect(machineUnits(built, hostname)).toContain("drover-firewall.service");
    expect(configText(built, hostname)).toContain("ExecStartPre=-/usr/local/sbin/drover-docker-mtu");
    expect(configText(built, hostname)).toContain("ExecStartPost=/usr/local/sbin/drover-nsswitch bypass");
    expect(machineUnits(built, hostname)).toContain("drover-open-files.service");
  }
  expect(built.outputs.frontDoorAddress).toBe("192.0.2.10");
});

it("a missing, out-of-subnet or duplicate address is rejected by name", async () => {
  const { "slave-001": _, ...addresses } = settings.addresses;
  const wrong = { ...addresses, ops110: "198.51.100.1", ops120: "192.0.2.10" };
  await expect(build("machines", { ...withKey, "drover:ownMachines": { key, addresses: wrong } })).rejects.toThrow(
    `stacks/Pulumi.machines.yaml cannot be used:
  - drover:ownMachines.addresses.ops110: "198.51.100.1" is invalid; it must be in drover:network.subnet, 192.0.2.0/24, which ends at 192.0.2.255
  - drover:ownMachines.addresses.ops120: "192.0.2.10" is invalid; it must be unique, but ops100 has it too
  - drover:ownMachines.addresses.slave-001 is required; it must be the address at which the other machines reach it`,
  );
});

it("readyTimeoutSeconds above its default extends the units' timeouts in proportion", async () => {
  const timeoutsWith = async (seconds: string) => {
    const files = machineFiles(
      await build("machines", { ...withKey, "drover:readyTimeoutSeconds": seconds }),
      "slave-000",
    );
    const units = "/etc/systemd/system";
    return [
      /timeout (\d+) /.exec(files.get(`${units}/volumes.service`) ?? "")?.[1],
      files.get(`${units}/drover-shared-volume.service.d/50-drover-timeout.conf`),
      /USAGE_TIMEOUT_SECONDS=(\d+)/.exec(files.get("/etc/drover/volumes.env") ?? "")?.[1],
      /REREGISTRATION_TIMEOUT=(\w+)/.exec(files.get("/etc/drover/mesos-agent.env") ?? "")?.[1],
    ];
  };
  expect(await timeoutsWith("20")).toEqual(["120", undefined, undefined, "5secs"]);
  expect(await timeoutsWith("3000")).toEqual(["1200", "[Service]\nTimeoutStartSec=900\n", "70", "15secs"]);
});

it.each([
  ["20", [30, 30, 120, 20]],
  ["3000", [300, 300, 1200, 200]],
])("readyTimeoutSeconds of %s limits trial runs and the proxy's start to %j s", async (seconds, expected) => {
  const built = await build("machines", { ...withKey, "drover:readyTimeoutSeconds": seconds });
  const [parts, files] = [machineParts(built, "slave-000"), machineFiles(built, "slave-000")];
  const found = [
    ...["volumes", "haproxy"].map((name) => /KILL (\d+)/.exec(parts.get(name)?.prepare ?? "")),
    /timeout (\d+) /.exec(files.get("/etc/systemd/system/haproxy.service") ?? ""),
    /within (\d+) s/.exec(files.get("/usr/local/sbin/drover-haproxy-handover") ?? ""),
  ];
  expect(found.map((match) => Number(match?.[1]))).toEqual(expected);
});

it("systemd lets a slave's containers start for longer than their own waits take", async () => {
  const files = machineFiles(
    await build("machines", { ...withKey, "drover:readyTimeoutSeconds": "3000" }),
    "slave-000",
  );
  for (const name of ["volumes", "edge", "haproxy"]) {
    expect(files.get(`/etc/systemd/system/${name}.service.d/50-drover-timeout.conf`), name).toBe(
      "[Service]\nTimeoutStartSec=6000\n",
    );
  }
});

it("a task's death or a flood of processes does not stop the agent's unit", async () => {
  const unit = machineFiles(await build("machines", withKey), "slave-000").get(
    "/etc/systemd/system/mesos-agent.service",
  );
  expect(unit?.split("\n")).toEqual(expect.arrayContaining(["OOMPolicy=continue", "TasksMax=infinity"]));
});
