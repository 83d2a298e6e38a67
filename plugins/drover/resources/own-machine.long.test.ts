import { connect } from "node:net";
import { hostKeyAlias, pinnedKeys } from "@drover/lib/ssh/known-hosts";
import { agentFolder } from "@drover/lib/volumes/copy";
import { afterAll, beforeAll, expect, it } from "vitest";
import { catchUpKeys } from "../../../components/auth/catch-up-keys";
import { dockerMtu } from "../../../templates/cloud-init/docker-mtu";
import { firewall } from "../../../templates/firewall/firewall";
import { diskCleanUp, journalLimit } from "../../../templates/housekeeping/housekeeping";
import { configServer } from "../../../templates/machine/catch-up";
import { openFilesLimit } from "../../../templates/machine/docker";
import { bypassResolved } from "../../../templates/machine/resolver";
import { authorizedKeys, sshServer } from "../../../templates/machine/ssh";
import { noUnattendedUpgrades } from "../../../templates/machine/unattended-upgrades";
import { glusterServer } from "../../../templates/storage/glusterd";
import { sharedVolumeClient } from "../../../templates/storage/shared-volume";
import { leavePart } from "../own-machine/scripts";
import { baseParts, Machines } from "../test/machines";
import { type OwnMachineInputs, ownMachine } from "./own-machine";

/** Creates an image from the machine's own shell. */
const importShell = "tar -ch /bin/sh $(ldd /bin/sh | grep -o '/[^ ]*') | docker import - shell";

const number = 0;
let machines: Machines;

beforeAll(async () => {
  machines = await Machines.make("own");
}, 300_000);
afterAll(() => machines?.remove(), 60_000);

/** The result of connecting from the host: "open", "refused", or "dropped" on a timeout. */
function knock(port: number): Promise<string> {
  return new Promise((resolve) => {
    const socket = connect({ host: machines.address(number), port });
    const ended = (how: string) => {
      socket.destroy();
      resolve(how);
    };
    socket.once("connect", () => ended("open")).once("error", () => ended("refused"));
    socket.setTimeout(1_000, () => ended("dropped"));
  });
}

it("sets a server up idempotently, configures and firewalls it, and restores it", async () => {
  const login = await machines.bootOwned(number);
  const inputs: OwnMachineInputs = { login, userData: machines.userData(number), keepsData: false, bootLog: "" };
  // A file of the owner that the configuration replaces.
  await machines.run(number, `mkdir -p /etc/docker; echo '{ "debug": false }' >/etc/docker/daemon.json`);
  await machines.run(number, "sed -i '/^hosts:/s/ dns/ resolve [!UNAVAIL=return] dns/' /etc/nsswitch.conf");
  const before = await machines.everythingOn(number);
  expect(await knock(5050)).toBe("refused");

  const made = await ownMachine.create(inputs, () => {});
  const waits = "[Service]\nExecStart=sleep infinity\n[Install]\nWantedBy=multi-user.target\n";
  const parts = [
    sshServer(true),
    authorizedKeys(await machines.run(number, "cat ~drover/.ssh/authorized_keys")),
    noUnattendedUpgrades,
    dockerMtu,
    bypassResolved,
    firewall({ inside: "10.79.11.128/25", open: [443], from: ["0.0.0.0/0"] }),
    leavePart(),
    configServer(catchUpKeys([{ generation: 0, secret: "seed" }], "core")),
    glusterServer(false),
    sharedVolumeClient([machines.address(number)], false),
    { name: "waits", units: { "waits.service": waits } },
  ];
  await machines.setUp(number, [...baseParts, ...parts]);
  // What an update adds must be removed too.
  await machines.reconfigure(number, [
    ...parts,
    openFilesLimit(4096),
    journalLimit(16),
    diskCleanUp({ imageDays: 7, glusterLogMb: 1 }),
  ]);
  await machines.run(number, "systemctl start drover-firewall drover-slave-config glusterd waits");
  expect(await machines.run(number, "systemctl is-active waits docker; id -nG drover")).toMatch(
    /^active\nactive\n.*docker/,
  );
  expect(await machines.run(number, "grep ^hosts: /etc/nsswitch.conf")).toMatch(/files dns$/);
  // The limit reaches new containers although neither Docker nor containerd has restarted.
  await machines.run(number, `systemctl start drover-open-files; ${importShell}`);
  expect(await machines.run(number, "docker run --rm --network=none shell sh -c 'ulimit -Hn'")).toBe("4096");
  // Mesos mounts a persistent volume like this.
  const sandbox = `"${agentFolder}/slaves/run/my data"`;
  await machines.run(
    number,
    `mkdir -p ${sandbox} ${agentFolder}/volume; mount --bind ${agentFolder}/volume ${sandbox}`,
  );
  const pinned = (alias: string) => pinnedKeys(login.knownHostsFile, alias);
  expect(pinned(hostKeyAlias(login.hostname, made.instance))).toEqual(pinned(login.hostKeyAlias));
  expect(await Promise.all([22, 443, 5050].map(knock))).toEqual(["open", "refused", "dropped"]);
  expect(await ownMachine.create(inputs, () => {})).toEqual(made);
  const there = { ...inputs, ...made };
  expect(await ownMachine.read?.(there)).toEqual(there);

  await ownMachine.remove?.(there, () => {});
  // Its sshd restarts, and an unreachable server counts as existing.
  await expect.poll(() => ownMachine.read?.(there), { timeout: 60_000 }).toBeUndefined();
  expect(await machines.everythingOn(number)).toBe(before);
  expect(await knock(5050)).toBe("refused");
}, 600_000);
