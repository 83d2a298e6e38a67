import { freePort } from "@drover/lib/test/port";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { createCertificateAuthority, issueServerCertificate } from "../../plugins/drover/pki/certificates";
import { Machines } from "../../plugins/drover/test/machines";
import { appRegistry } from "../cloud-init/app-registry";
import type { ConfigPart } from "../machine/config";
import { diskCleanUp, journalLimit, logShipper } from "./housekeeping";
import { type LogForwarding, shipperFolder, taskLogSocket } from "./log-forwarding";
import { startSyslogReceiver } from "./test/syslog-receiver";

const timeoutMs = 90_000;
let machines: Machines;
/** The host's address on the machine's network. */
let host: string;

const run = (script: string) => machines.run(0, script);

beforeAll(async () => {
  machines = await Machines.make("housekeeping");
  host = machines.subnet.replace("0/24", "1");
  await machines.boot(0, {}, [`--add-host=logs.syslog.test:${host}`, `--add-host=other.test:${host}`]);
  await waitFor("the boot", () => run("systemctl is-active drover-boot").then(Boolean, () => false), 180_000);
}, 900_000);
afterAll(() => machines?.remove());

interface Settings {
  role?: "core" | "slave";
  logForwarding?: LogForwarding;
  more?: ConfigPart[];
}

async function deliver({ role = "slave", logForwarding, more = [] }: Settings): Promise<void> {
  const shipper = logForwarding ? [logShipper(logForwarding, role)] : [];
  await machines.reconfigure(0, [
    journalLimit(16),
    diskCleanUp({ imageDays: 7, glusterLogMb: 1 }),
    ...shipper,
    ...more,
  ]);
  // An update does not wait for a unit that it adds.
  if (logForwarding) await run("systemctl start drover-log-forwarding");
}

/** Sends lines as an executor does, and fails if rsyslog stops reading. */
const sendAsTask = (count: number, text: string) =>
  run(`setpriv --reuid=nobody python3 - <<'END'
import socket
shipper = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
shipper.connect("${taskLogSocket}")
shipper.settimeout(30)
for number in range(${count}):
    shipper.send(b'<14>1 - - web - stdout [drover@32473 app="/web" task="web.1"] ${text} %d' % number)
END`);

async function receiver(...[transport, address, filter]: Parameters<typeof startSyslogReceiver>) {
  const started = await startSyslogReceiver(transport, address, filter);
  onTestFinished(started.close);
  const received = (pattern: RegExp) =>
    waitFor(`a message like ${pattern}`, async () => started.messages.find((line) => pattern.test(line)), timeoutMs);
  return { ...started, received };
}

const taskLine = (text: string) =>
  new RegExp(`^<14>1 \\d{4}-\\S+ m0 web - stdout \\[drover@32473 app="/web" task="web.1"\\] ${text}$`);

it("runs rsyslog from a path that no AppArmor profile of the host attaches to", async () => {
  await deliver({ logForwarding: { url: `tcp://${host}:${await freePort()}`, queueMb: 16 } });
  const program = await run("readlink /proc/$(systemctl show -P MainPID drover-log-forwarding)/exe");
  expect(program).toMatch(/^\/usr\/local\/.*rsyslogd$/);
  await deliver({});
  expect(await run(`ls ${program} 2>/dev/null || true`)).toBe("");
});

it("removes old unused images, and truncates GlusterFS's logs", async () => {
  const [current, inUse, old] = ["c", "d", "e"].map((digit) => `drover/edge:${digit.repeat(12)}`) as [
    string,
    string,
    string,
  ];
  const [pulledOld, pulledRecent, pulledService] = ["old", "recent", "service"].map(
    (tag) => `${appRegistry.host}:${appRegistry.port}/web:${tag}`,
  ) as [string, string, string];
  const names = [pulledOld, pulledRecent, pulledService, current, inUse, old, "mine:loaded"];
  const create = (name: string) => `tar -cT /dev/null | docker import -c 'LABEL name=${name}' - ${name}`;
  await run(`${names.map(create).join("\n")}\ndocker create ${inUse} none`);
  await deliver({ more: [{ name: "images", images: [current, pulledService] }] });
  // Only a pull gives an image a digest, and this machine has no registry.
  await run(`cat >/usr/local/bin/docker <<'END'
#!/bin/sh
[ "$1 $2" = "image ls" ] || exec /usr/bin/docker "$@"
/usr/bin/docker "$@" | sed '/web /s/<none>$/sha256:0/'
END
chmod +x /usr/local/bin/docker
mkdir -p /var/log/glusterfs/bricks; seq 500000 >/var/log/glusterfs/bricks/a.log; echo small >/var/log/glusterfs/b.log
systemctl start drover-clean-up
touch -d '8 days ago' /var/lib/drover/image-use/*
touch /var/lib/drover/image-use/$(docker inspect -f '{{.Id}}' ${pulledRecent})
systemctl start drover-clean-up
rm /usr/local/bin/docker`);
  const left = await run("docker images --format '{{.Repository}}:{{.Tag}}' | LC_ALL=C sort");
  expect(left.split("\n")).toEqual(names.filter((name) => name !== old && name !== pulledOld));
  const logs = await run(
    "cd /var/log/glusterfs; stat -c %s bricks/a.log bricks/a.log.old b.log; tail -1 bricks/a.log.old",
  );
  expect(logs.split("\n")).toEqual(["0", "1048576", "6", "500000"]);
  expect(await run("systemctl is-active drover-clean-up.timer; pgrep rsyslogd || true")).toBe("active");
  expect(await run("journalctl -u systemd-journald | grep 'Journal.*max' | tail -1")).toMatch(/max 16(\.0)?M/);
});

it("removes only unused service files, although a container disappears during the clean-up", async () => {
  const files = "/var/lib/docker/drover-files";
  const image = `drover/edge:${"f".repeat(12)}`;
  await deliver({});
  await run(`mkdir -p ${files}/{used,unused}/conf
tar -cT /dev/null | docker import - ${image}
docker create --volume /etc:/host --volume ${files}/used/conf:/conf ${image} none
cat >/usr/local/bin/docker <<'END'
#!/bin/sh
[ "$1" = ps ] || exec /usr/bin/docker "$@"
id=$(/usr/bin/docker create ${image} none)
/usr/bin/docker "$@"
/usr/bin/docker rm "$id" >/dev/null
END
chmod +x /usr/local/bin/docker`);
  onTestFinished(() => run("rm /usr/local/bin/docker").then(() => {}));
  await run("systemctl start drover-clean-up");
  expect(await run(`ls ${files}`)).toBe("used");
  expect(await run("docker images --format '{{.Repository}}:{{.Tag}}'")).toContain(image);
});

it("forwards the journal and core services' logs over UDP", async () => {
  const port = await freePort();
  const { received } = await receiver("udp", { host, port });
  await deliver({ role: "core", logForwarding: { url: `udp://${host}:${port}`, queueMb: 4 } });
  await run(`tar -C / -c bin lib lib64 usr/bin/echo usr/lib64 usr/lib/x86_64-linux-gnu/{libc.so.6,ld-linux-x86-64.so.2} | docker import - echo
docker run --network=none --log-opt tag=marathon echo /bin/echo 'a "quoted" line'
systemd-run --unit=greeter /bin/sh -c 'while sleep 1; do echo hello; done'`);
  await received(/^<30>1 \S+ m0 marathon - stdout \[drover@32473 service="marathon"\] a "quoted" line$/);
  await received(/^<30>1 \S+ m0 greeter - - \[drover@32473 service="greeter"\] hello$/);
  await run("systemctl stop greeter");
});

it("forwards over TLS only to a receiver with the right name and CA", async () => {
  const [authority, stranger] = [await createCertificateAuthority("test"), await createCertificateAuthority("other")];
  const { serverCertificate: cert, serverKey: key } = await issueServerCertificate(authority, "syslog.test");
  const connect = async (name: string, { caCertificate }: typeof authority) => {
    const port = await freePort();
    const started = await receiver({ cert, key }, { host, port });
    await deliver({ logForwarding: { url: `tls://${name}:${port}`, caCertificate, queueMb: 4 } });
    await sendAsTask(1, `to ${port}`);
    return { ...started, port };
  };
  for (const [name, ca] of [
    ["other.test", authority],
    ["logs.syslog.test", stranger],
  ] as const) {
    const { messages, rejections } = await connect(name, ca);
    await waitFor("a rejected handshake", async () => rejections() > 0, timeoutMs);
    expect(messages).toEqual([]);
  }
  const { received, port } = await connect("logs.syslog.test", authority);
  await received(taskLine(`to ${port} 0`));
});

it("keeps reading while the receiver is down, bounds its queue, and delivers it over TCP later", async () => {
  const port = await freePort();
  await deliver({ logForwarding: { url: `tcp://${host}:${port}`, queueMb: 4 } });
  await sendAsTask(100_000, "x".repeat(200));
  const queueMb = async () => Number(await run(`du -sm ${shipperFolder} | cut -f1`));
  await waitFor("the queue to fill", async () => (await queueMb()) >= 4, timeoutMs);
  expect(await queueMb()).toBeLessThanOrEqual(6);
  const { received } = await receiver("tcp", { host, port }, /x 10$|afterwards/);
  await received(taskLine("x+ 10"));
  await waitFor("the queue to drain", async () => (await queueMb()) <= 2, timeoutMs);
  await sendAsTask(1, "afterwards");
  await received(taskLine("afterwards 0"));
});

it("stops the shipper when forwarding is turned off, and can be uninstalled", async () => {
  await deliver({});
  expect(await run(`set +e; pgrep rsyslogd; ls -d ${shipperFolder} ${taskLogSocket} 2>/dev/null; true`)).toBe("");
  await deliver({ logForwarding: { url: `udp://${host}:${await freePort()}`, queueMb: 4 } });
  await machines.reconfigure(0, []);
  const active = () => run("systemctl is-active drover-log-forwarding drover-clean-up.timer || true");
  await waitFor("the units to stop", async () => (await active()) === "inactive\ninactive", timeoutMs);
  const ours = "drover-clean|drover-log|housekeeping|journald.conf.d";
  expect(await run(`find /etc -not -type d | grep -E '${ours}' || true`)).toBe("");
});
