import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { parse, stringify } from "yaml";
import { configFile, outputs } from "../../cli/pulumi/stack";
import { brickFolder } from "../../components/storage/gluster-options";
import { npm, succeeded } from "../cluster/support/cli";
import { docker } from "../cluster/support/engine";
import { fourLetterWord } from "../cluster/support/machine";
import { PublicEndpoint } from "../cluster/support/public-endpoint";
import { resetCluster } from "../cluster/support/shared-cluster";
import { ensure, until } from "../cluster/support/until";
import { killAt } from "./support/kill-at";
import { Outages } from "./support/outages";

const stack = "selftest-core";
const limits = { timeoutSeconds: 1_100 };
const nameOf = (id: number) => `ops1${id - 1}0`;
const on = (hostname: string, script: string) => docker("exec", `drover-${stack}-${hostname}`, "sh", "-ec", script);
const up = () => npm("up", [stack], limits);

function configure(ids: number[], more: object = {}): void {
  const file = configFile(stack);
  const config = {
    "drover:cloud": "docker",
    "drover:internalAuth": "true",
    "drover:slaves": "2",
    "drover:domain": `${stack}.drover.localhost`,
    "drover:network": { subnet: "10.83.0.0/24" },
    "drover:frontDoor": { httpPort: 8383, httpsPort: 8783 },
    "drover:limits": { zookeeper: { memoryMb: 256 } },
    "drover:appRegistry": "false",
    "drover:core": Object.fromEntries(ids.map((id) => [nameOf(id), { id }])),
    "drover:policy": {
      deleteData: [1, 2, 3, 4, 5].filter((id) => !ids.includes(id)).map((id) => `disk:${nameOf(id)}`),
    },
    ...more,
  };
  writeFileSync(file, stringify({ ...(existsSync(file) && parse(readFileSync(file, "utf8"))), config }));
}

let frontDoor: PublicEndpoint;
const markers: string[] = [];

/** Writes a new marker to Marathon, Chronos, the masters' replicated log and the shared volume. */
async function writeMarker(): Promise<void> {
  const name = `mark${markers.length}`;
  const job = { name, schedule: "R/2099-01-01T00:00:00Z/P1D", command: "true" };
  await until("the markers to be accepted", 120, async () => {
    for (const [service, method, path, body] of [
      ["marathon", "PUT", `/v2/apps/${name}`, { cmd: "true", instances: 0 }],
      ["chronos", "POST", "/v1/scheduler/iso8601", job],
      ["mesos", "PUT", "/weights", [{ role: name, weight: 2 }]],
    ] as const) {
      const response = await frontDoor.request(service, path, { method, body, password: true });
      ensure(response.status < 300, response);
    }
    return true;
  });
  await on("slave-000", `mkdir -p /mnt/gv0/${name}/deep; echo ${name} > /mnt/gv0/${name}/deep/file`);
  markers.push(name);
}

/** Checks that all markers exist, and that `size` machines form one ensemble and one GlusterFS pool. */
async function expectIntact(size: number): Promise<void> {
  const core = (await outputs(stack)).machines.filter(({ role }) => role === "core");
  expect(core).toHaveLength(size);
  await until("all markers, and one leader", 120, async () => {
    const paths = { marathon: "/v2/apps", chronos: "/v1/scheduler/jobs", mesos: "/weights" };
    for (const [service, path] of Object.entries(paths)) {
      const { body } = await frontDoor.request(service, path, { password: true });
      for (const marker of markers) expect(body, service).toContain(marker);
    }
    const modes = await Promise.all(core.map(({ address }) => fourLetterWord(address, "srvr")));
    expect(modes.filter((mode) => mode.includes("Mode: follower"))).toHaveLength(size - 1);
    return true;
  });
  const files = async (hostname: string, folder: string) =>
    (await on(hostname, `cat ${folder}/mark*/deep/file`)).trim().split("\n");
  await until("all peers, and the markers on a slave", 120, async () => {
    expect((await on("ops100", "gluster pool list")).match(/\bConnected/g)).toHaveLength(size);
    expect(await files("slave-001", "/mnt/gv0")).toEqual(markers);
    return true;
  });
  for (const { hostname } of core.slice(0, 3)) expect(await files(hostname, brickFolder), hostname).toEqual(markers);
}

/** Resizes the core while probing the app through the slaves' proxies and the load balancer, which is recreated. */
async function resize(ids: number[], before?: () => Promise<void>): Promise<void> {
  await writeMarker();
  const values = await outputs(stack);
  const proxies = values.machines
    .filter(({ role }) => role === "slave")
    .map(({ address }) => new PublicEndpoint({ ...values, frontDoorAddress: address }));
  const served = ({ status }: { status: number }) => ensure(status === 200, status);
  const askProxies = () => proxies.map((proxy) => proxy.requestPlain("demo-nginx", "/", 80).then(served));
  // A deployment waits only for the core's proxies.
  await until("the app on every slave's proxy", 60, () => Promise.all(askProxies()));
  const outages = new Outages({
    app: () => Promise.any(askProxies()),
    frontDoor: () => frontDoor.request("demo-nginx", "/").then(served),
    mesos: () => frontDoor.mesos("/weights"),
  });
  try {
    configure(ids);
    await before?.();
    const { seconds } = await succeeded(up());
    console.log(`to ${ids.length} in ${seconds} s; longest outages: ${JSON.stringify(outages.longestSeconds)}`);
  } finally {
    await outages.stop();
  }
  await expectIntact(ids.length);
  expect(outages.longestSeconds.app).toBe(0);
}

beforeAll(async () => {
  // From here on, files have clusters of their own. The shared one would only take CPU and memory.
  await resetCluster();
  configure([1]);
  await succeeded(up());
  frontDoor = new PublicEndpoint(await outputs(stack));
  await until("the app", 300, () => succeeded(npm("deploy", ["apps/demo-nginx/app.json", "-e", stack])));
});

afterAll(async () => {
  await succeeded(npm("down", [stack, "--yes"], limits));
  rmSync(configFile(stack));
});

it("grows from one core machine to three, after an attempt that is killed while copying data", () =>
  resize([1, 2, 3], () => killAt(/copying zookeeper's data/, stack)));

it("rejects removing the first machine", async () => {
  configure([2]);
  const { code, output } = await up();
  expect(code).toBe(1);
  expect(output).toContain("would replace ops100");
  expect((await frontDoor.request("demo-nginx", "/")).status).toBe(200);
});

it("recreates two core machines that are lost at once, from their data disks", async () => {
  await writeMarker();
  configure([1, 2, 3]);
  await docker("rm", "--force", ...[1, 3].map((id) => `drover-${stack}-${nameOf(id)}`));
  await succeeded(up());
  await expectIntact(3);
  await until("a healthy cluster", 120, () => succeeded(npm("status", [stack])));
});

it("grows from three to five", () => resize([1, 2, 3, 4, 5]));

it("shrinks from five to three, after an attempt that is killed once one member is reconfigured", () =>
  resize([1, 2, 3], () => killAt(/Gate zookeeper-ops100 creat/, stack)));

// Docker reads its proxy only when it starts. The proxy is never contacted, because these machines pull no image.
it("a new proxy restarts Docker on one core machine at a time, even when it is reverted halfway", async () => {
  const dockerPids = () =>
    Promise.all([1, 2, 3].map((id) => on(nameOf(id), "systemctl show --value -p MainPID docker")));
  const pids = await dockerPids();
  const core = async () => (await outputs(stack)).machines.filter(({ role }) => role === "core");
  const before = await core();
  const outages = new Outages({
    async majority() {
      // A server responds to this with or without a leader.
      const responses = await Promise.allSettled(before.map(({ address }) => fourLetterWord(address, "ruok")));
      ensure(responses.filter(({ status }) => status === "fulfilled").length >= 2, responses);
    },
  });
  try {
    configure([1, 2, 3], { "drover:httpProxy": "http://proxy.example:3128" });
    await killAt(/(MachineConfig ops1\d0-config updated.*){2}/s, stack);
    configure([1, 2, 3]);
    await succeeded(up());
  } finally {
    await outages.stop();
  }
  expect(outages.longestSeconds.majority).toBe(0);
  expect(await core()).toEqual(before);
  expect((await dockerPids()).filter((pid, i) => pid !== pids[i]).length).toBeGreaterThan(1);
  for (const { hostname } of before) expect(await on(hostname, "docker info")).not.toContain("proxy.example");
  await expectIntact(3);
});

it("shrinks from three to one", () => resize([1]));
