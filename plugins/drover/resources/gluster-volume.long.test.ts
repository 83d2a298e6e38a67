import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { brickFolder } from "../../../components/storage/gluster-options";
import { ensure, until } from "../../../test/cluster/support/until";
import { bootServersAndClient, client, serverParts, servers } from "../test/gluster-machines";
import { Machines } from "../test/machines";
import { type GlusterVolumeInputs, glusterVolume } from "./gluster-volume";

vi.setConfig({ testTimeout: 180_000 });

let machines: Machines;
let inputs: GlusterVolumeInputs;
const said: string[] = [];
const progress = (text: string) => void said.push(text);

beforeAll(async () => {
  machines = await Machines.make("volume");
  inputs = await bootServersAndClient(machines);
}, 300_000);
afterAll(() => machines.remove(), 60_000);

const onClient = (script: string) => machines.run(client, script);
const mounted = () => onClient("timeout 10 drover-shared-volume wait && echo mounted");
/** The files of a brick, with their content's digest. */
const brick = (number: number) =>
  machines.run(number, `cd ${brickFolder} && find . -path ./.glusterfs -prune -o -type f -exec md5sum {} + | sort`);

it("the mount point is read-only while the volume is missing, and its user waits", async () => {
  await until("the guard below the mount", 90, () => onClient("grep ' /mnt/gv0 tmpfs ro' /proc/mounts"));
  for (const write of ["touch /mnt/gv0/lost", "mkdir /mnt/gv0/lost"]) {
    // The second message comes from a client that is still starting.
    await expect(onClient(write)).rejects.toThrow(/Read-only file system|Transport endpoint is not connected/);
  }
  await expect(onClient("timeout 2 drover-shared-volume wait")).rejects.toThrow();
});

it("creates the volume after an interrupted attempt, and the client mounts it by itself", async () => {
  await machines.run(1, `gluster --mode=script peer probe ${machines.address(2)}`);
  await machines.run(1, `mkdir -p ${brickFolder} && setfattr -n trusted.glusterfs.volume-id -v 0x1234 ${brickFolder}`);
  await glusterVolume.create(inputs, progress);
  const info = await machines.run(2, "gluster volume info gv0; gluster volume get all all");
  for (const line of ["1 x 3 = 3", "cluster.quorum-type: auto", `auth.allow: ${machines.subnet}`, "51%"]) {
    expect(info).toContain(line);
  }
  for (const server of [1, 2, 3]) {
    const peers = await machines.run(server, "sed -n 's/^hostname1=//p' /var/lib/glusterd/peers/*");
    expect(peers.trim(), "peers are known by their addresses").toMatch(/^[\d.]+\n[\d.]+$/);
  }
  await until("the client's mount", 60, mounted);
  await onClient("drover-shared-volume wait && mkdir /mnt/gv0/a && seq 1000 > /mnt/gv0/a/numbers");
  expect(await brick(1)).toBe(await brick(3));
  await expect(onClient("ls /mnt/gv0/lost")).rejects.toThrow("No such file");
});

it("is idempotent, and a refresh reports manual changes", async () => {
  const before = await machines.run(1, "cat /var/lib/glusterd/vols/gv0/info");
  await glusterVolume.update(inputs as never, inputs, progress);
  expect(await machines.run(1, "cat /var/lib/glusterd/vols/gv0/info")).toBe(before);

  await machines.run(1, "gluster volume set gv0 network.ping-timeout 77");
  const found = await glusterVolume.read?.(inputs as never);
  expect(found?.options["network.ping-timeout"]).toBe("77");
  expect(glusterVolume.changed(found as never, inputs)).toBe(true);
  await glusterVolume.update(inputs as never, inputs, progress);
  expect(glusterVolume.changed((await glusterVolume.read?.(inputs as never)) as never, inputs)).toBe(false);
});

it("a crashed client remounts by itself", async () => {
  await onClient("pkill -9 glusterfs");
  await until("the client's mount", 60, mounted);
  expect(await onClient("wc -l < /mnt/gv0/a/numbers")).toBe("1000");
});

it("a client whose request for the volume file is never answered starts again", async () => {
  const rule = "OUTPUT -p tcp --dport 24007 -j REDIRECT";
  await onClient("systemd-run --unit=silent-server systemd-socket-activate --listen=0.0.0.0:24007 --accept sleep 600");
  await until("the silent server", 60, () => onClient("ss -Htl sport = :24007 | grep ."));
  await onClient(`iptables -t nat -I ${rule} && pkill -9 glusterfs`);
  await until("the client's connection", 20, () => onClient("ss -Ht state established sport = :24007 | grep ."));
  // The open connection stays with the silent server; only a new one reaches glusterd.
  await onClient(`iptables -t nat -D ${rule}`);
  await until("the client's mount", 120, mounted);
  await until("the end of the start-up check", 20, () =>
    onClient("! pgrep -f 'drover-shared-volume [w]atch' && echo ended"),
  );
  expect(await onClient("wc -l < /mnt/gv0/a/numbers")).toBe("1000");
  await onClient("systemctl stop silent-server");
});

it("heals what a client wrote while it could not reach a running brick", async () => {
  const rule = `OUTPUT -d ${machines.address(3)} -p tcp --dport 49152:61000 -j REJECT --reject-with tcp-reset`;
  // The daemons also heal once when they start, which may cover the first write.
  for (const folder of ["first", "second"]) {
    await onClient(`set -e; iptables -I ${rule}; mkdir /mnt/gv0/${folder}; iptables -D ${rule}`);
    const healed = await until("the healed folder", 45, () => machines.run(3, `ls -d ${brickFolder}/${folder}`));
    expect(healed).toBe(`${brickFolder}/${folder}`);
  }
});

/** Fails a second start of the running brick, which makes glusterd forget its port. */
const failedStart = `p=$(ls /run/gluster/vols/gv0/*.pid); mv $p $p.first; mkdir $p
gluster --mode=script volume start gv0 force; rmdir $p; mv $p.first $p`;
const copies = () => machines.run(1, "gluster volume heal gv0 info summary");

// These two use different servers, because glusterd ignores a start while its brick is still starting.
it("an update restarts a running brick whose second start failed", async () => {
  await machines.run(3, failedStart);
  expect(await copies()).toContain("not connected");
  await glusterVolume.update(inputs as never, { ...inputs, timeoutSeconds: 40 }, progress);
  expect(await copies()).not.toContain("not connected");
});

it("such a brick also restarts by itself", { timeout: 420_000 }, async () => {
  await machines.run(2, failedStart);
  expect(await copies()).toContain("not connected");
  await until("all bricks to be online", 360, async () => {
    const summary = await copies();
    ensure(summary.match(/Status: Connected/g)?.length === 3, summary);
    return true;
  });
});

it("writes continue after the ping timeout when a server is lost, and the update heals it when it returns", async () => {
  await machines.lose(2, false);
  await onClient(
    "for i in $(seq 50); do dd if=/dev/zero of=/mnt/gv0/a/f$i bs=64k count=1 conv=fsync status=none; done",
  );
  await machines.boot(2, serverParts);
  await until("SSH and glusterd on m2", 120, () =>
    machines.run(2, "systemctl is-active ssh && systemctl is-active glusterd"),
  );
  const news = { ...inputs, servers: servers.map((number) => machines.target(number)), machineIds: ["1", "2b", "3"] };
  expect(glusterVolume.changed(inputs as never, news)).toBe(true);
  await glusterVolume.update(inputs as never, news, progress);
  expect(await brick(2)).toBe(await brick(1));
});

it("heals a server that returns with an empty disk", async () => {
  await machines.lose(3, true);
  await onClient("echo written meanwhile > /mnt/gv0/a/new");
  await machines.boot(3, serverParts);
  await until("SSH and glusterd on m3", 120, () =>
    machines.run(3, "systemctl is-active ssh && systemctl is-active glusterd"),
  );
  inputs = { ...inputs, servers: servers.map((number) => machines.target(number)), machineIds: ["1", "2b", "3b"] };
  await glusterVolume.update(inputs as never, inputs, progress);
  expect(await brick(3)).toBe(await brick(1));
  expect((await brick(3)).split("\n")).toHaveLength(52);
  expect(said.join("\n")).toContain("m3, which was recreated");
  expect(await machines.run(1, "gluster volume heal gv0 info split-brain")).not.toMatch(
    /entries in split-brain: [1-9]/,
  );
});

it("enforces quotas on folders and on the whole volume", async () => {
  inputs = { ...inputs, quotasGb: { "/": 1, "/small": 0.01 } };
  await glusterVolume.update(inputs as never, inputs, progress);
  await until("the volume's size to be its limit", 60, async () => {
    const size = await onClient("df -BM --output=size /mnt/gv0 | tail -1");
    ensure(size.trim() === "1024M", size);
    return true;
  });
  await until("a writer to be stopped", 60, async () => {
    const wrote = await onClient(
      "dd if=/dev/zero of=/mnt/gv0/small/f bs=1M count=4 oflag=append conv=notrunc,fsync",
    ).then(
      () => "wrote",
      (error: Error) => error.message,
    );
    ensure(wrote.includes("Disk quota exceeded"), wrote);
    return true;
  });
  await onClient("echo still > /mnt/gv0/a/writable");
});

it("restarts a quota daemon that does not listen, which blocks writes", { timeout: 420_000 }, async () => {
  const listener = "ss -Hlx | grep quotad.socket";
  await machines.run(3, "pkill -9 -F /run/gluster/quotad/quotad.pid");
  await until("the quota daemon to stop", 20, () => machines.run(3, `! ${listener} && echo stopped`));
  await until("a new quota daemon", 360, () => machines.run(3, listener));
  await onClient("echo again > /mnt/gv0/a/writable");
  expect(await machines.run(3, `cat ${brickFolder}/a/writable`)).toBe("again");
});

/** What decides whether a brick is restarted and healed. */
const brickState = `exec 2>&1; set +e
pgrep -a gluster; gluster peer status; timeout 20 gluster volume heal gv0 info
journalctl --no-pager --lines 20 --unit drover-brick-guard; tail -n 20 /var/log/glusterfs/gluster{d,shd}.log; true`;

it("restarts a brick that has crashed, and heals it", { timeout: 420_000 }, async ({ onTestFailed }) => {
  onTestFailed(async () => {
    for (const state of await Promise.all(servers.map((each) => machines.run(each, brickState)))) console.log(state);
  }, 60_000);
  await machines.run(2, "pkill -9 glusterfsd");
  await onClient("echo missed > /mnt/gv0/a/missed");
  await until("the brick to have the file", 360, () => machines.run(2, `grep missed ${brickFolder}/a/missed`));
});

it("clients that were refused at a brick's old port find its new one", { timeout: 420_000 }, async () => {
  const others = [1, 3, client];
  const rule = `OUTPUT -d ${machines.address(2)} -p tcp --syn --dport 49152:61000 -j REJECT --reject-with tcp-reset`;
  const restartBrick = `pkill -9 glusterfsd; while pgrep glusterfsd; do sleep 0.1; done
until pgrep glusterfsd; do gluster --mode=script volume start gv0 force || sleep 1; done`;
  for (const each of others) await machines.run(each, `iptables -I ${rule}`);
  await machines.run(2, restartBrick);
  // On a server, the quota daemon and the self-heal daemon take turns.
  const refused = "iptables -L OUTPUT 1 -nvx | awk '$1 >= 4' | grep .";
  for (const each of others) await until(`m${each} to be refused`, 60, () => machines.run(each, refused));
  await onClient("echo refused > /mnt/gv0/a/old-port");
  await machines.run(2, restartBrick);
  for (const each of others) await machines.run(each, `iptables -D ${rule}`);

  const healed = await until("the healed file", 180, () => machines.run(2, `grep . ${brickFolder}/a/old-port`));
  expect(healed).toBe("refused");
  await until("the client's connection to the brick", 60, () =>
    machines.run(2, `ss -Htp state established dst ${machines.address(client)} | grep glusterfsd`),
  );
});

it("rejects writes when two servers are lost, and keeps the existing files", async () => {
  for (const number of [2, 3]) await machines.run(number, "pkill -9 glusterfsd; systemctl stop glusterd");
  await until("writes to be refused", 60, async () => {
    const wrote = await onClient("timeout 20 dd if=/dev/zero of=/mnt/gv0/a/refused bs=1k count=1 conv=fsync").then(
      () => "wrote",
      (error: Error) => error.message,
    );
    ensure(/Transport endpoint is not connected|Read-only file system/.test(wrote), wrote);
    return true;
  });
  for (const number of [2, 3]) await machines.run(number, "systemctl start glusterd");
  await until("the volume to accept writes", 60, () =>
    onClient("timeout 5 cat /mnt/gv0/a/new && touch /mnt/gv0/a/again"),
  );
  expect(await onClient("wc -l < /mnt/gv0/a/numbers")).toBe("1000");
});

it("is deleted with its files, unless it is retained", async () => {
  await glusterVolume.remove?.({ ...inputs, retain: true } as never, progress);
  expect(await glusterVolume.read?.(inputs as never)).toBeDefined();
  await glusterVolume.remove?.(inputs as never, progress);
  expect(await glusterVolume.read?.(inputs as never)).toBeUndefined();
  await expect(machines.run(1, `ls ${brickFolder}`)).rejects.toThrow("No such file");
});
