import { execOn } from "@drover/lib/ssh/connection";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, beforeAll, expect, it } from "vitest";
import { Machines } from "../../plugins/drover/test/machines";
import { noUnattendedUpgrades } from "../../templates/machine/unattended-upgrades";
import { type Maintenance, patchMachine, rootShell, unfinishedFirst } from "./machine";
import { rebootCheck, rebootPending } from "./reboot-check";

let machines: Machines;
const run = (script: string) => machines.run(0, script);

beforeAll(async () => {
  machines = await Machines.make("patch");
  await machines.boot(0, { files: noUnattendedUpgrades.files }, ["--restart=always"]);
  await waitFor("the boot", () => run("systemctl is-active drover-boot").then(Boolean, () => false), 180_000);
  // Debian's own pending upgrades would make the results depend on the day.
  await run(`rm -f /etc/apt/sources.list /etc/apt/sources.list.d/*; mkdir /srv/archive
echo 'deb [trusted=yes] copy:/srv/archive ./' >/etc/apt/sources.list.d/test.list`);
}, 900_000);
afterAll(() => machines?.remove());

/** Installs version 1 of a package, and offers version 2, which runs `postinst`. */
const offer = (name: string, postinst = "") =>
  run(String.raw`cd /srv/archive; rm -rf ./*; mkdir -p p/DEBIAN
build() {
  printf 'Package: ${name}\nVersion: %s\nArchitecture: all\nMaintainer: test\nDescription: test\n' $1 >p/DEBIAN/control
  dpkg-deb --build p $1.deb
}
build 1; dpkg --install 1.deb
printf '#!/bin/sh\n${postinst}\n' >p/DEBIAN/postinst; chmod 755 p/DEBIAN/postinst; build 2
{ cat p/DEBIAN/control; echo "Filename: ./2.deb"; echo "Size: $(stat -c %s 2.deb)"; echo "SHA256: $(sha256sum <2.deb | cut -c-64)"; } >Packages`);

const versionOf = (name: string) => run(`dpkg-query --show ${name} | cut -f2`);
const bootedAt = () => run("cut -d' ' -f22 /proc/1/stat");
/** As `drover status` checks it, without root. */
const isRebootPending = async () => (await execOn(machines.target(0), rebootCheck, 30_000)).includes(rebootPending);

async function patch(timeoutSeconds = 120): Promise<string[]> {
  const steps: string[] = [];
  const before = await bootedAt();
  const maintenance: Maintenance = {
    isInService: async () => true,
    takeOut: async () => void steps.push("take out"),
    putBack: async () => void steps.push((await bootedAt()) === before ? "health gate" : "health gate after a reboot"),
  };
  await patchMachine(rootShell(machines.target(0)), maintenance, timeoutSeconds, () => {});
  return steps;
}

it("stops Debian's daily job before it does anything", async () => {
  await run(`echo 'APT::Periodic::Update-Package-Lists "1";' >/etc/apt/apt.conf.d/20auto-upgrades`);
  const trace = await run("sh -x /usr/lib/apt/apt.systemd.daily lock_is_held update 2>&1");
  expect(trace).toMatch(/\[ 0 -eq 0 \]\n\+ exit 0$/);
});

it("upgrades a package that restarts sshd while the machine stays in service", async () => {
  await offer("restarts-ssh", "systemctl restart ssh");
  expect(await patch()).toEqual(["health gate"]);
  expect(await versionOf("restarts-ssh")).toBe("2");
  expect(await isRebootPending()).toBe(false);
  expect(await patch()).toEqual([]);
});

it("fails until a service that the upgrade stopped runs again, and resumes with that machine", async () => {
  await offer("stops-docker", "systemctl stop docker.socket docker");
  await expect(patch(1)).rejects.toThrow("docker.service has not been running since the upgrade");
  const shellOf = (name: string) => (name === "broken" ? rootShell(machines.target(0)) : async () => "");
  expect(await unfinishedFirst(["other", "broken"], shellOf)).toEqual(["broken", "other"]);
  await expect(patch(1)).rejects.toThrow("docker.service");
  await run("systemctl start docker");
  expect(await patch()).toEqual(["health gate"]);
});

it("reboots for a kernel", async () => {
  await offer("linux-image-test");
  expect(await isRebootPending()).toBe(false);
  expect(await patch()).toEqual(["take out", "health gate after a reboot"]);
  expect(await versionOf("linux-image-test")).toBe("2");
  expect(await isRebootPending()).toBe(false);
});

it("reboots for a GlusterFS library that someone else upgraded, also after dpkg's log is rotated", async () => {
  await offer("libgfapi99");
  await run("dpkg --install /srv/archive/2.deb; gzip -S .2.gz /var/log/dpkg.log");
  expect(await isRebootPending()).toBe(true);
  expect(await patch()).toEqual(["take out", "health gate after a reboot"]);
  expect(await isRebootPending()).toBe(false);
});

it("finishes an upgrade that was interrupted inside dpkg", async () => {
  await offer("interrupted", "[ -e /run/killed ] || { touch /run/killed; kill -KILL $PPID; }");
  await run("! dpkg --install /srv/archive/2.deb");
  await patch();
  expect(await run("dpkg --status interrupted")).toContain("Status: install ok installed");
});
