import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { blockStoreFolder, loopControl } from "@drover/lib/block-volume";
import { shellCommand } from "@drover/lib/ssh/shell";
import { afterAll, beforeAll, expect, it } from "vitest";
import { readBuildRecord } from "../../components/build-record";
import { Machines } from "../../plugins/drover/test/machines";
import { comingDisks } from "../../stacks/clouds/cloud";
import { unitWord } from "../../templates/cloud-init/unit";
import { ExistingServersCluster } from "../cluster/support/own-cluster";
import { Guest, hardwareAddressOf, resolverOf } from "./support/guest";
import { inSteps, readyTimeoutSeconds, shown } from "./support/steps";

const repository = mkdtempSync(join(tmpdir(), "drover-network-"));
const [coreNumber, guestNumber] = [0, 2];

let cluster: ExistingServersCluster;
let gitServer: ChildProcess | undefined;
let guest: Guest;

const drover = (command: string, ...words: string[]) => shown("./drover", [command, "-e", cluster.stack, ...words]);

function configure(slaves: number): void {
  const configRepository = { url: `git://${cluster.machines.gateway}/` };
  const dns = { forwarders: [resolverOf(cluster.machines, guestNumber)] };
  cluster.configure({ slaves: String(slaves), configRepository, dns, dhcp: "true", readyTimeoutSeconds });
}

/** Serves a repository with the guest's reservation. It names no router, so the guest has no route out. */
function serveReservation(machines: Machines): void {
  const reservations = [{ "hw-address": hardwareAddressOf(guestNumber), "ip-address": machines.address(guestNumber) }];
  const Dhcp4 = {
    "interfaces-config": { interfaces: ["eth0"] },
    subnet4: [{ id: 1, subnet: machines.subnet, reservations }],
  };
  mkdirSync(join(repository, "kea"));
  writeFileSync(join(repository, "kea", "kea-dhcp4.conf"), JSON.stringify({ Dhcp4 }));
  const git = (...args: string[]) => execFileSync("git", ["-C", repository, ...args]);
  git("init", "--initial-branch=main");
  git("add", ".");
  git("-c", "user.name=test", "-c", "user.email=test@drover.invalid", "commit", "--no-gpg-sign", "-m", "Reserve");
  const options = [`--listen=${machines.gateway}`, `--base-path=${repository}`, "--export-all", "--reuseaddr"];
  // Not through `git`, which would outlive its own termination as a child process.
  gitServer = spawn(join(git("--exec-path").toString().trim(), "git-daemon"), options, { stdio: "ignore" });
}

beforeAll(async () => {
  // Docker drops the broadcasts of a closed network.
  const machines = await Machines.make("guest");
  cluster = new ExistingServersCluster(machines, ["ops100", "slave-000", "slave-001"], []);
  serveReservation(machines);
  for (const number of [coreNumber, 1]) {
    await machines.bootOwned(number);
    await cluster.seedImages(number);
    await machines.run(number, "until systemctl is-active --quiet ssh; do sleep 0.2; done");
  }
  configure(1);
  await drover("up");
});
inSteps(() => cluster?.remove());
afterAll(() => {
  gitServer?.kill();
  rmSync(repository, { recursive: true });
});

it("a new server gets its reserved address from the core machine", async () => {
  const { machines } = cluster;
  const disks = { "/var/lib/docker": readBuildRecord().store };
  guest = await Guest.bootQemu(machines, guestNumber, { system: "ready", disks, offersAddress: false });
  const lease = await guest.run("cat /run/systemd/netif/leases/*");
  expect(lease).toContain(`\nADDRESS=${machines.address(guestNumber)}\n`);
  expect(lease).toContain(`\nSERVER_ADDRESS=${machines.address(coreNumber)}\n`);
  expect(await guest.run("ip route show default")).toBe("");
});

it("it joins as a slave, and runs a task", async () => {
  configure(2);
  await drover("up");
  const constraints = [["hostname", "IS", cluster.machines.address(guestNumber)]];
  const app = { id: "leased", cmd: "exec sleep 7777", cpus: 0.1, mem: 32, constraints };
  await shown("./drover", ["deploy", "-e", cluster.stack, "-"], JSON.stringify(app));
  expect(await guest.run("pgrep --count --exact --full 'sleep 7777'")).toBe("1");
});

// The kernel of user-mode Linux panics in this test.
it("a mounted ext4 volume grows under its running container", async () => {
  // Existing servers have no block storage. The driver gets loop devices, and the privileges that it has on a cloud.
  const store = `--volume=${blockStoreFolder}:${blockStoreFolder}`;
  const options = [...comingDisks, `--device=${loopControl}`, store, "--env=VOLUMES_BACKEND=loop"].map(unitWord);
  await guest.run(`modprobe loop
${shellCommand(["sed", "-i", `s|--pid=host|& ${options.join(" ")}|`, "/etc/systemd/system/volumes.service"])}
systemctl daemon-reload; systemctl restart volumes
docker volume create --driver=rexray --opt=size=1 --opt=fs=ext4 growing
docker run --detach --name=writer --network=none --volume=growing:/data nginx:latest sleep 900
docker exec writer sh -c 'echo kept >/data/file'`);
  const fill = "docker exec writer fallocate --length 1500M /data/large";
  await expect(guest.run(fill)).rejects.toThrow("No space left on device");

  const grown = await guest.run("docker exec volumes node /usr/local/lib/drover/volumes.cjs grow growing 2");

  expect(grown).toBe("growing has 2 GB now");
  expect(await guest.run(`${fill}; docker exec writer cat /data/file`)).toBe("kept");
  await guest.run("docker rm --force writer");
});
