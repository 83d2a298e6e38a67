import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { archiveOf } from "../../plugins/drover/machine-config/archive";
import { type Built, build, machineFiles, machineParts, shipped } from "../../test/program/program";
import { filesOf as filesOfPart, type MachineFile, mountedFolder } from "../machine/config";
import { filesOf, inMachine, placeFiles } from "./test/in-machine";

/** A network without internet access, using mirrors and a proxy. */
const mirrors = {
  "drover:registryMirror": "https://mirror.example.org",
  "drover:aptMirror": "http://apt.example.org/debian",
  "drover:httpProxy": "http://proxy.example.org:3128",
};
const openStackSettings = { ...(shipped("openstack")["drover:openstack"] as object), loadBalancer: "keepalived" };
const openStack = await build("openstack", {
  ...shipped("openstack"),
  ...mirrors,
  "drover:openstack": openStackSettings,
  "drover:dns": { forwarders: ["203.0.113.53"] },
});
const pools = { slave: { attributes: { kind: "spot" } } };
const azure = await build("azure", { ...shipped("azure"), ...mirrors, "drover:pools": pools });

/** A machine's user data, and the files of its configuration except those that containers mount. */
function machine(built: Built, type: string, name: string) {
  const inputs = JSON.stringify(built.resources.get(`${type}::${name}`)?.inputs);
  const files = [...machineParts(built, name).values()].flatMap(filesOfPart);
  return {
    userData: atob(/"(?:customData|userData)":"([^"]+)"/.exec(inputs)?.[1] ?? ""),
    files: files.filter(({ path }) => !path.startsWith(mountedFolder)),
  };
}

const instance = "openstack:compute/instance:Instance";

const roles = {
  bastion: machine(openStack, instance, "bastion"),
  "core machine on OpenStack": machine(openStack, instance, "ops100"),
  "slave on OpenStack": machine(openStack, instance, "slave-000"),
  "core machine on Azure": machine(azure, "azure-native:compute:VirtualMachine", "ops100"),
  "slave of a scale set": machine(azure, "azure-native:compute:VirtualMachineScaleSet", "pool-slave"),
};

/** A script that prints what systemd, the shells and Python report about the files. */
function checkScript(files: readonly MachineFile[]): string {
  const paths = (pattern: RegExp, interpreter = "") =>
    files.filter(({ path, content }) => pattern.test(path) && content.startsWith(interpreter)).map(({ path }) => path);
  const units = paths(/^\/etc\/systemd\/system\/[^/]+\.(service|timer)$/);
  return [
    placeFiles(files),
    `systemd-analyze verify --man=no ${units.join(" ")} 2>&1 | grep -E '${units.map((path) => path.split("/").pop()).join("|")}'`,
    ...paths(/sbin/, "#!/bin/sh").map((path) => `sh -n ${path}`),
    ...paths(/sbin/, "#!/bin/bash").map((path) => `bash -n ${path}`),
    ...paths(/sbin/, "#!/usr/bin/python3").map((path) => `python3 -c 'compile(open("${path}").read(), "x", "exec")'`),
    "true",
  ].join("\n");
}

describe.each(Object.entries(roles))("a %s", (role, { userData, files }) => {
  // A change to a scale set's user data replaces its members.
  it("has the user data of the golden file", async () => {
    await expect(userData).toMatchFileSnapshot(`golden/${role.toLowerCase().replaceAll(" ", "-")}.yaml`);
  });

  it("has user data that cloud-init, systemd and the shell accept", async () => {
    const schema =
      "cat > /tmp/ud && cloud-init schema --config-file /tmp/ud 2>&1 | grep -vE '^Valid|datasource not detected'";
    expect(await inMachine(`${schema}\n${checkScript(filesOf(userData))}`, userData)).toEqual({
      status: 0,
      output: "",
    });
  });

  it("has a configuration that systemd, the shell and Python accept", async () => {
    // The script is too long for an argument.
    expect(await inMachine("cat > /tmp/check && sh /tmp/check", checkScript(files))).toEqual({ status: 0, output: "" });
  });
});

it("services restart without limit while a dependency is missing", () => {
  const units = Object.values(roles).flatMap(({ files }) => files.filter(({ path }) => path.endsWith(".service")));
  // A shell loop does not exit when its command fails.
  const isLoop = (unit: string) => unit.includes("ExecStart=/bin/sh -c 'while ");
  const always = units.filter(({ content }) => content.includes("Restart=always") && !isLoop(content));
  expect(always.length).toBeGreaterThan(4);
  expect(always.filter(({ content }) => !/^StartLimitIntervalSec=0$/m.test(content)).map(({ path }) => path)).toEqual(
    [],
  );
});

it("does not mount the ephemeral disk over /mnt, where slaves mount the shared volume", () => {
  const { mounts } = parse(roles["slave of a scale set"].userData) as { mounts: string[][] };
  // An entry without a mount point disables cloud-init's default for that disk.
  expect(mounts).toEqual([["ephemeral0"]]);
});

describe("mirror and proxy settings", () => {
  it("apply to apt, Docker, the Mesos fetcher and the registry login", () => {
    for (const role of ["core machine on Azure", "slave of a scale set"] as const) {
      const config = parse(roles[role].userData) as { apt: { primary: { uri: string }[]; http_proxy: string } };
      expect(config.apt.primary[0]?.uri).toBe("http://apt.example.org/debian");
      expect(config.apt.http_proxy).toBe("http://proxy.example.org:3128");
      const content = (path: string) => roles[role].files.find((file) => file.path === path)?.content ?? "";
      expect(content("/etc/apt/apt.conf.d/90cloud-init-aptproxy")).toContain('"http://proxy.example.org:3128"');
      expect(JSON.parse(content("/etc/docker/daemon.json"))).toMatchObject({
        "registry-mirrors": ["https://mirror.example.org"],
      });
      const proxy = content("/etc/systemd/system/docker.service.d/50-proxy.conf");
      expect(proxy).toContain('Environment="HTTPS_PROXY=http://proxy.example.org:3128"');
      expect(proxy).toMatch(/NO_PROXY=.*169\.254\.169\.254.*10\.77\.0\.0\/16,\.[\w.]+,\.mesos/);
    }
    expect(machineFiles(azure, "pool-slave").get("/etc/drover/mesos-agent.env")).toContain(
      "HTTP_PROXY=http://proxy.example.org:3128",
    );
  });
});

it("a scale set member replaces the address, host name and zone placeholders", async () => {
  const parts = [...machineParts(azure, "pool-slave").values()];
  const archive = await archiveOf({ parts, serial: 1, neighbour: "10.77.0.10" });
  // There is no metadata service in this test.
  const script = `set -e; mkdir -p /var/lib/drover/config /tmp/new; cd /tmp/new; base64 -d | tar -x
echo 'echo 2' >hooks/zone
./configure prepare >/dev/null
hostname -i; cat files/etc/drover/*.env`;
  const { status, output } = await inMachine(script, archive.toString("base64"), ["--network=bridge"]);
  expect(status).toBe(0);
  const [address = ""] = output.split("\n");
  expect(output).toContain(`MESOS_IP=${address.trim()}\n`);
  expect(output).toMatch(/MESOS_ATTRIBUTES=machine:[0-9a-f]{12};zone:2;kind:spot\n/);
  expect(output).not.toContain("@");
});

it("a core machine lists the cluster's resolvers before the fallback resolver", () => {
  expect(machineFiles(openStack, "ops120").get("/etc/drover/resolv.conf")).toMatch(
    /^nameserver 10.77.0.10\nnameserver 10.77.0.11\nnameserver 203.0.113.53\nsearch hosts\.\S+\noptions timeout:1 attempts:2\n$/,
  );
});
