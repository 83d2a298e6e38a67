import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { brickFolder } from "../../../components/storage/gluster-options";
import { buildDebian12Machine } from "../../../images/machine/test/debian-12";
import { parseHeal } from "../../../operations/gluster/parse";
import { volumeProblems } from "../../../operations/quorum/health";
import { ensure, until } from "../../../test/cluster/support/until";
import { bootServersAndClient, client, serverParts, servers } from "../test/gluster-machines";
import { Machines } from "../test/machines";
import { type GlusterVolumeInputs, glusterVolume } from "./gluster-volume";

vi.setConfig({ testTimeout: 400_000 });

let machines: Machines;
let debian13: string;
let inputs: GlusterVolumeInputs;

beforeAll(async () => {
  machines = await Machines.make("mixed");
  debian13 = machines.image;
  machines.image = await buildDebian12Machine();
  inputs = { ...(await bootServersAndClient(machines)), quotasGb: { "/": 1 }, timeoutSeconds: 240 };
  await glusterVolume.create(inputs, () => {});
  await machines.run(client, "timeout 120 drover-shared-volume wait");
}, 1_200_000);
afterAll(() => machines.remove(), 60_000);

async function replaceWithDebian13(server: number, losesDisk: boolean): Promise<void> {
  await machines.lose(server, losesDisk);
  await machines.run(client, `echo ${server} >>/mnt/gv0/log`);
  machines.image = debian13;
  await machines.boot(server, serverParts);
  await until("GlusterFS 11", 120, () =>
    machines.run(server, "systemctl is-active ssh; systemctl is-active glusterd; glusterd --version | grep ' 11'"),
  );
}

async function expectHealedBricks(server: number): Promise<void> {
  await until("three healed bricks", 180, async () => {
    const bricks = parseHeal(await machines.run(server, "gluster volume heal gv0 info summary"));
    ensure(volumeProblems(bricks, undefined).length === 0, bricks);
    return true;
  });
  const log = await machines.run(client, "cat /mnt/gv0/log");
  for (const each of servers) expect(await machines.run(each, `cat ${brickFolder}/log`)).toBe(log);
}

async function expectHealthyPool(server: number): Promise<void> {
  await until("two accepted peers", 180, async () => {
    const peers = await machines.run(server, "gluster peer status");
    ensure(peers.match(/Peer in Cluster \(Connected\)/g)?.length === 2, peers);
    return true;
  });
  await expectHealedBricks(server);
}

function converge(): Promise<unknown> {
  const news = { ...inputs, servers: servers.map((number) => machines.target(number)) };
  return glusterVolume.update(inputs as never, news, () => {});
}

// The check relies on a thread name, and would restart a working client whose version uses another.
it("the start-up check recognizes a mounted Debian 12 client", async () => {
  const check = () => machines.run(client, "pgrep -f 'drover-shared-volume [w]atch' || echo ended");
  const pid = () => machines.run(client, "systemctl show --value -p MainPID drover-shared-volume");
  const before = await pid();
  await expect.poll(check, { timeout: 60_000, interval: 1_000 }).toBe("ended");
  expect(await pid()).toBe(before);
});

// Its peers reject it until the update reaches the volume, but a rolling update needs only its brick.
it("the brick of a Debian 13 server on its old disk heals from Debian 12 servers by itself", async () => {
  await replaceWithDebian13(1, false);
  await expectHealedBricks(1);
});

// The last Debian 12 server may reject it as a peer until it is replaced too.
it("an update fills the brick of a Debian 13 server with an empty disk in the mixed pool", async () => {
  await replaceWithDebian13(2, true);
  await converge();
  await expectHealedBricks(2);
});

it("the last server follows, and a Debian 12 client keeps its mount", async () => {
  await replaceWithDebian13(3, false);
  await until("the handshake with both peers", 60, async () => {
    const peers = await machines.run(3, "gluster peer status");
    return peers.match(/Peer (Rejected|in Cluster) \(Connected\)/g)?.length === 2 || undefined;
  });
  await converge();
  await expectHealthyPool(3);
  expect(await machines.run(client, "cat /mnt/gv0/log")).toBe("1\n2\n3");
});
