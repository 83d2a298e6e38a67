import { execFile } from "node:child_process";
import { once } from "node:events";
import { createServer, get } from "node:http";
import { type AddressInfo, connect, type Server } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { promisify } from "node:util";
import { loopControl, loopDeviceRule } from "@drover/lib/block-volume";
import { marathonPort, volumesPort } from "@drover/lib/ports";
import { buildTestImage, docker } from "@drover/lib/test/image";
import { Link } from "@drover/lib/test/link";
import { waitFor } from "@drover/lib/test/wait";
import { startZookeeper, type TestZookeeper } from "@drover/lib/test/zookeeper";
import type { VolumeReport } from "@drover/lib/volume-report";
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { Machines } from "../../plugins/drover/test/machines";
import { buildEdgeImage } from "../../services/edge/test/edge";
import { TestMarathon, testApp } from "../../services/edge/test/marathon";
import { buildDriverImage } from "../../services/volumes/test/test-slave";
import { type Environment, environmentOf } from "../../stacks/environment";
import { type ConfigPart, unitPath } from "../../templates/machine/config";
import { edgePart, proxyPart, slaveProxyPort, volumeDriverPart } from "./slave-services";

const timeoutMs = 90_000;
const servicePort = 10_001;
const marathon = new TestMarathon();
const servers: Server[] = [];
let machines: Machines;
let zookeeper: TestZookeeper;
let link: Link;
let environment: Environment;
/** The host's address on the machine's network. */
let host: string;
let task: string;

const run = (script: string) => machines.run(1, script);

/** Each service has the tags `1` and `2`, which work, and `exits` and `hangs`. */
function partOf(name: "volumes" | "edge" | "haproxy", tag = "1", limits: Environment["limits"] = {}): ConfigPart {
  const slave = { role: "slave" as const, hostname: "m1", address: machines.address(1), zone: "a", attributes: {} };
  const args = {
    environment: { ...environment, limits },
    imageOf: (image: string) => `${image}:${tag}`,
    volumesEnv: { VOLUMES_ZK: `zk://${link.address}/volumes` },
  };
  return name === "haproxy" ? proxyPart(args) : { volumes: volumeDriverPart, edge: edgePart }[name](slave, args);
}

/** Shell lines that replace a part's files by rename. */
function place({ files = [], units = {} }: ConfigPart, root = ""): string {
  const unitFiles = Object.entries(units).map(([name, content]) => ({ path: unitPath(name), content }));
  return [...files, ...unitFiles]
    .map(({ path, content, ...file }) => {
      const mode = "permissions" in file ? file.permissions : "0644";
      const encoded = Buffer.from(content).toString("base64");
      return `echo ${encoded} | base64 -d | install -D -m ${mode} /dev/stdin ${root}${path}.new; mv ${root}${path}{.new,}\n`;
    })
    .join("");
}

const prepare = (part: ConfigPart) =>
  run(`stage=$(mktemp -d)\n${place(part, "$stage")}export stage\nsh -eu <<'END'\n${part.prepare ?? ""}\nEND`);

/** Replaces a part's files and restarts its unit. @throws Error if the unit fails to start */
const restart = (part: ConfigPart) =>
  run(`${place(part)}systemctl daemon-reload; timeout 90 systemctl restart ${part.name}`);

const passesCheck = (part: ConfigPart) =>
  run(`sh -eu <<'END'\n${part.check}\nEND`).then(
    () => true,
    () => false,
  );

async function apply(part: ConfigPart): Promise<void> {
  await restart(part);
  await waitFor(`the check of ${part.name}`, () => passesCheck(part), timeoutMs, 200);
}

const proxies = async () =>
  (await run("docker ps --all --filter name=haproxy --format '{{.Names}} {{.Image}}' | sed 's/-[0-9]* / /' | sort"))
    .split("\n")
    .filter(Boolean);

const onlyOneProxy = () => waitFor("one proxy", async () => (await proxies()).join().match(/^haproxy \S+$/) !== null);

/** Requests the app on a new connection. */
function request(port: number, app = "web"): Promise<string> {
  return new Promise((resolve) => {
    const headers = { host: `${app}.${environment.domain}` };
    const sent = get({ host: machines.address(1), port, headers, agent: false, timeout: 20_000 }, (response) => {
      response.on("error", ({ message }) => resolve(message));
      response.on("end", () => resolve(String(response.statusCode))).resume();
    });
    sent.on("timeout", () => sent.destroy(new Error("no response"))).on("error", ({ message }) => resolve(message));
  });
}

const ports = [slaveProxyPort, servicePort];
const served = (port = servicePort) =>
  waitFor(`the app on port ${port}`, async () => (await request(port)) === "200", timeoutMs);

/** Opens a connection that the app upgrades to an echo service. */
async function openEcho(port: number) {
  const socket = connect(port, machines.address(1)).on("error", () => {});
  onTestFinished(() => void socket.destroy());
  socket.write(`GET / HTTP/1.1\r\nHost: web.${environment.domain}\r\nConnection: upgrade\r\nUpgrade: echo\r\n\r\n`);
  const read = async () => String((await once(socket, "data", { signal: AbortSignal.timeout(20_000) }))[0]);
  expect(await read()).toContain(" 101 ");
  const echo = () => {
    socket.write("echo");
    return read();
  };
  return { socket, echo };
}

/** Expects that no request fails and no connection closes during `change`, on port 80 and on a service port. */
async function withoutDisruption(change: () => Promise<void>): Promise<void> {
  const connections = await Promise.all(ports.map(openEcho));
  const results = new Set<string>();
  let isDone = false;
  const clients = ports.map(async (port) => {
    while (!isDone) {
      results.add(`${port}: ${await request(port)}`);
      await delay(10);
    }
  });
  try {
    await change();
  } finally {
    isDone = true;
    await Promise.all(clients);
  }
  expect(results).toEqual(new Set(ports.map((port) => `${port}: 200`)));
  for (const { socket, echo } of connections) {
    expect(socket.destroyed).toBe(false);
    expect(await echo()).toBe("echo");
    socket.destroy();
  }
}

const web = (address = task) => [
  testApp("/web", servicePort + 1, [address]),
  testApp("/db", servicePort, [address], { labels: { HAPROXY_0_MODE: "tcp" } }),
];

async function startTask(): Promise<string> {
  const server = createServer((_, response) => response.end()).on("upgrade", (_, socket) => {
    socket.write("HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: echo\r\n\r\n");
    socket.on("error", () => {}).pipe(socket);
  });
  servers.push(server);
  await once(server.listen(0, host), "listening");
  return `${host}:${(server.address() as AddressInfo).port}`;
}

beforeAll(async () => {
  machines = await Machines.make("services");
  host = machines.subnet.replace("0/24", "1");
  await machines.boot(1, {}, [`--device=${loopControl}`, `--device-cgroup-rule=${loopDeviceRule}`]);
  const images = {
    haproxy: await buildTestImage("haproxy"),
    edge: await buildEdgeImage(),
    volumes: await buildDriverImage(),
  };
  zookeeper = await startZookeeper("slave-services");
  link = await Link.open(zookeeper.server, host);
  const defaults = environmentOf("test", { "drover:slaves": "1", "drover:volumes": '{"graceSeconds":10}' });
  environment = { ...defaults, core: defaults.core.slice(0, 1).map((core) => ({ ...core, address: host })) };
  await marathon.start(host, marathonPort);
  task = await startTask();
  marathon.change(web());

  await waitFor("the machine's Docker", () => run("systemctl is-active docker"), 2 * timeoutMs, 500);
  const copy = `docker save ${Object.values(images).join(" ")} | docker exec -i ${machines.name(1)} docker load`;
  await promisify(execFile)("sh", ["-c", copy]);
  for (const [name, image] of Object.entries(images)) {
    await run(`docker tag ${image} ${name}:1; docker tag ${image} ${name}:2; docker create --name base ${image}
docker commit --change 'ENTRYPOINT ["false"]' base ${name}:exits
docker commit --change 'ENTRYPOINT ["sh", "-c", "trap exit TERM; sleep infinity & wait"]' base ${name}:hangs
docker rm base`);
  }
  const parts = [partOf("volumes"), partOf("edge"), partOf("haproxy")];
  for (const part of parts) await prepare(part);
  await run(parts.map((part) => place(part)).join(""));
  for (const part of parts) await apply(part);
  await run("systemctl enable edge haproxy");
  await served();
}, 900_000);

afterEach(async ({ task }) => {
  marathon.isAvailable = true;
  if (task.result?.state !== "fail") return;
  console.error(await run("docker ps --all; journalctl --no-pager -n 60 -u haproxy -u edge -u volumes"));
});

afterAll(async () => {
  // Loop devices belong to the host.
  await run("docker rm -f user; umount /var/lib/drover/volumes/*").catch(() => {});
  await machines?.remove();
  await Promise.all([marathon.stop(), link?.close(), zookeeper?.remove()]);
  for (const server of servers) server.close();
});

/** haproxy.service of releases b46b9ed6 and f103d6d. */
const unitWithoutHandover = `[Unit]
After=docker.service edge.service
Requires=docker.service
StartLimitIntervalSec=0

[Service]
ExecStartPre=-/usr/bin/docker rm -f haproxy
ExecStart=/usr/bin/docker run --rm --name haproxy --memory 512m --cpus 1 --network=host --user=root --read-only=true \
--tmpfs=/tmp --security-opt=no-new-privileges --cap-drop=ALL --cap-add=KILL --cap-add=NET_BIND_SERVICE --cap-add=SETGID \
--cap-add=SETUID --volume=/etc/drover/haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro \
--volume=/run/drover-haproxy:/run/haproxy --volume=/disk/ssd/data/edge:/var/lib/drover/routes haproxy:1 haproxy -W -db \
-S /run/haproxy/master.sock,mode,660 -f /usr/local/etc/haproxy/haproxy.cfg -f /var/lib/drover/routes/current/routes.cfg
ExecStop=-/usr/bin/docker stop -t 10 haproxy
Restart=always
RestartSec=1
`;

function withConfig(part: ConfigPart, edit: (config: string) => string): ConfigPart {
  const files = part.files?.map((file) =>
    file.path.endsWith(".cfg") ? { ...file, content: edit(file.content) } : file,
  );
  return { ...part, files: files ?? [] };
}

const invalidProxy = () => withConfig(partOf("haproxy"), (config) => `${config}\nunknown-keyword\n`);

describe("haproxy", () => {
  it("keeps connections through a new image, limits and configuration, and then removes the old containers", async () => {
    await withoutDisruption(async () => {
      await prepare(partOf("haproxy", "2"));
      await apply(partOf("haproxy", "2"));
      await withoutDisruption(async () => {
        await apply(partOf("haproxy", "2", { haproxy: { memoryMb: 300, cpus: 1.5 } }));
        await apply(withConfig(partOf("haproxy"), (config) => config.replace("nbthread 2", "nbthread 3")));
        expect(await proxies()).toEqual(
          expect.arrayContaining(["haproxy haproxy:1", "haproxy-retired haproxy:1", "haproxy-retired haproxy:2"]),
        );
      });
    });
    await onlyOneProxy();
    expect(await run("systemctl show --property=NRestarts --value haproxy")).toBe("0");
  });

  // Closing a listening socket resets the connections that wait to be accepted.
  it.each([
    ["a first start", "systemctl stop haproxy; systemctl start haproxy"],
    ["a handover", "systemctl restart haproxy"],
  ])("keeps its listening sockets through a reload after %s", async (_, command) => {
    const sockets = () =>
      run(`ss -Hlte '( sport = ${slaveProxyPort} or sport = ${servicePort} )' | grep -o 'ino:[0-9]*' | sort`);
    await run(command);
    await served();
    const before = await sockets();
    marathon.change([...web(), testApp("/added", servicePort + 2, [task])]);
    await served(servicePort + 2);
    marathon.change(web());
    await waitFor("the port to close", async () => (await request(servicePort + 2)).includes("ECONNREFUSED"));
    expect(before).toContain("ino:");
    expect(await sockets()).toBe(before);
  });

  it("keeps the connections of a proxy that an earlier release's unit started", async () => {
    await apply({ ...partOf("haproxy"), units: { "haproxy.service": unitWithoutHandover } });
    await served();
    await withoutDisruption(async () => {
      await expect(restart(partOf("haproxy", "exits"))).rejects.toThrow("Job for haproxy.service failed");
      await apply(partOf("haproxy", "2"));
    });
    await onlyOneProxy();
    expect(await proxies()).toEqual(["haproxy haproxy:2"]);
  });

  it.each([
    ["an image that exits", () => partOf("haproxy", "exits")],
    ["an image that never serves", () => partOf("haproxy", "hangs")],
    ["an invalid configuration", invalidProxy],
  ])("keeps serving through %s and the rollback", async (_, broken) => {
    await withoutDisruption(async () => {
      await expect(restart(broken())).rejects.toThrow("Job for haproxy.service failed");
      await apply(partOf("haproxy"));
    });
    await onlyOneProxy();
  });

  it("keeps serving when a restart interrupts a handover", async () => {
    await withoutDisruption(async () => {
      await run(`${place(partOf("haproxy", "hangs"))}systemctl daemon-reload; systemctl restart --no-block haproxy`);
      await waitFor("the new container", async () => (await proxies()).includes("haproxy haproxy:hangs"));
      await apply(partOf("haproxy"));
    });
    await onlyOneProxy();
  });

  it("leaves one proxy when a rollback to an earlier release's unit interrupts a handover", async () => {
    await run(`${place(partOf("haproxy", "hangs"))}systemctl daemon-reload; systemctl restart --no-block haproxy`);
    await waitFor("the new container", async () => (await proxies()).includes("haproxy haproxy:hangs"));
    await apply({ ...partOf("haproxy"), units: { "haproxy.service": unitWithoutHandover } });
    expect(await proxies()).toEqual(["haproxy haproxy:1"]);
    await apply(partOf("haproxy"));
    await onlyOneProxy();
  });

  it("rejects a broken image or configuration before anything changes", async () => {
    await expect(prepare(partOf("haproxy", "exits"))).rejects.toThrow("the new haproxy failed a trial run");
    await expect(prepare(invalidProxy())).rejects.toThrow("unknown keyword 'unknown-keyword'");
  });

  it("ignores the server state of an earlier reload", async () => {
    marathon.isAvailable = false;
    const state = "/disk/ssd/data/edge/server-state";
    // The sixth column is the server's state, and 0 means down.
    await run(
      `awk 'NR > 2 && NF { $6 = 0 } 1' ${state} >/tmp/state; grep -q http_web_0 /tmp/state; cp /tmp/state ${state}`,
    );
    await withoutDisruption(() => apply(partOf("haproxy")));
  });

  it("gets the route changes that its predecessor received while it started", async () => {
    const moved = await startTask();
    // This proxy starts with a copy of the routes, as if it had read them just before the change.
    const { units, ...part } = partOf("haproxy");
    const unit = units?.["haproxy.service"]?.replace("current/routes.cfg", "link/routes.cfg") ?? "";
    await run("cd /disk/ssd/data/edge; cp -rL current copy; sed -i /lua-load/d copy/routes.cfg; ln -s copy link");
    marathon.change([...web(), testApp("/added", servicePort + 2, [moved])]);
    await served(servicePort + 2);
    await run("docker pause edge");
    await apply({ ...part, units: { "haproxy.service": unit } });
    await run("ln -sfn current /disk/ssd/data/edge/link; docker unpause edge");
    await served(servicePort + 2);
    await apply(partOf("haproxy"));
  });

  it("restarts after a crash, and leaves retired containers alone", async () => {
    const { echo } = await openEcho(servicePort);
    await apply(partOf("haproxy"));
    await run("docker kill haproxy");
    await waitFor("a restart", async () => (await run("systemctl show -p NRestarts --value haproxy")) === "1");
    await served();
    expect(await echo()).toBe("echo");
  });

  it.each(["systemctl stop haproxy", "systemctl restart docker"])("stops all its containers on %s", async (command) => {
    const { socket } = await openEcho(servicePort);
    await apply(partOf("haproxy"));
    const ids = (await run("docker ps --quiet --filter name=haproxy")).split("\n");
    expect(ids.length).toBeGreaterThan(1);
    await run(command);
    await waitFor("the connection to close", () => socket.destroyed);
    const running = await run("docker ps --quiet");
    expect(ids.filter((id) => running.includes(id))).toEqual([]);
    await run("systemctl start haproxy");
    await served();
    await onlyOneProxy();
  });

  it("serves from one container after a reboot", async () => {
    await openEcho(servicePort);
    await apply(partOf("haproxy"));
    await docker("restart", "--time=90", machines.name(1));
    await served();
    await onlyOneProxy();
  });
});

describe("edge", () => {
  const routes = () => run("cat /disk/ssd/data/edge/current/{routes.cfg,hosts.map}");

  it("restarts without disruption", async () => {
    await withoutDisruption(() => apply(partOf("edge", "2")));
  });

  it("keeps the routes for a new proxy while Marathon is unavailable", async () => {
    marathon.isAvailable = false;
    await withoutDisruption(async () => {
      await apply(partOf("edge"));
      await apply(partOf("haproxy"));
    });
    expect(await routes()).toContain(`bind :${servicePort}`);
  });

  it("keeps the routes when it restarts with an invalid haproxy.cfg, and fails its check", async () => {
    await apply(partOf("edge"));
    await withoutDisruption(async () => {
      await run(place(invalidProxy()));
      await restart(partOf("edge"));
      await waitFor("a failed sync", () => run("docker logs edge | grep 'even without any app'"), timeoutMs, 200);
      expect(await passesCheck(partOf("edge"))).toBe(false);
      const saved = await routes();
      await run(place(partOf("haproxy")));
      await apply(partOf("edge"));
      expect(saved).toContain(`bind :${servicePort}`);
    });
  });

  it.each(["exits", "hangs"])("fails its check without disruption if its image %s", async (tag) => {
    await withoutDisruption(async () => {
      await restart(partOf("edge", tag));
      expect(await passesCheck(partOf("edge"))).toBe(false);
      await apply(partOf("edge"));
    });
  });
});

describe("volumes", () => {
  async function holder() {
    const response = await fetch(`http://${machines.address(1)}:${volumesPort}/volumes`);
    return ((await response.json()) as VolumeReport).volumes[0]?.holder;
  }

  /** Expects that a container keeps its volume during `change`, and that a new driver then holds the lease. */
  async function keepingVolume(change: () => Promise<void>): Promise<void> {
    const before = await waitFor("the lease", holder);
    await change();
    const after = await waitFor("the lease", holder);
    expect(after.slave).toBe("m1");
    expect(after.since).not.toBe(before.since);
    expect(await run("docker exec user sh -c 'date >/data/now && sync /data/now && cat /data/file'")).toBe("kept");
    expect(await run("cat /var/lib/drover/volumes/db/data/file")).toBe("kept");
  }

  beforeAll(async () => {
    await run(`systemctl start volumes; docker volume create --driver=rexray --opt=size=1 db
docker run --detach --name=user --network=none --volume=db:/data haproxy:1 sleep infinity
docker exec user sh -c 'echo kept >/data/file'`);
  });

  it("keeps a volume through a new image", async () => {
    await keepingVolume(async () => {
      await prepare(partOf("volumes", "2"));
      await apply(partOf("volumes", "2"));
    });
  });

  it("rejects a broken image before anything changes", async () => {
    await expect(prepare(partOf("volumes", "exits"))).rejects.toThrow("the new volumes failed a trial run");
  });

  it("regains a lease that expired before a broken image was rolled back", async () => {
    const client = await zookeeper.client({ sessionTimeoutMs: 30_000 });
    onTestFinished(() => client.close());
    await keepingVolume(async () => {
      await expect(restart(partOf("volumes", "exits"))).rejects.toThrow("Job for volumes.service failed");
      await waitFor("the lease to expire", async () => (await client.children("/volumes/leases")).length === 0);
      await apply(partOf("volumes"));
    });
  });
});
