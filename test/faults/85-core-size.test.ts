import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { parse, stringify } from "yaml";
import { configFile, outputs } from "../../cli/pulumi/stack";
import { brickFolder } from "../../components/storage/gluster-options";
import { npm, succeeded } from "../cluster/support/cli";
import { docker } from "../cluster/support/engine";
import { FrontDoor } from "../cluster/support/front-door";
import { fourLetterWord } from "../cluster/support/machine";
import { ensure, until } from "../cluster/support/until";
import { killedAt } from "./support/killed";
import { Outages } from "./support/outages";

const stack = "core-size";
const limits = { timeoutSeconds: 1_100 };
const nameOf = (id: number) => `ops1${id - 1}0`;
const on = (hostname: string, script: string) => docker("exec", `drover-${stack}-${hostname}`, "sh", "-ec", script);
const up = () => npm("up", [stack], limits);

function configure(ids: number[], more: object = {}): void {
  const file = configFile(stack);
  const config = {
    "drover:cloud": "docker",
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

let door: FrontDoor;
const marks: string[] = [];

/** Leaves something new with Marathon, with Chronos, in the masters' log, and on the shared volume. */
async function leaveMark(): Promise<void> {
  const name = `mark${marks.length}`;
  const job = { name, schedule: "R/2099-01-01T00:00:00Z/P1D", command: "true" };
  await until("the marks to be taken", 120, async () => {
    for (const [service, method, path, body] of [
      ["marathon", "PUT", `/v2/apps/${name}`, { cmd: "true", instances: 0 }],
      ["chronos", "POST", "/v1/scheduler/iso8601", job],
      ["mesos", "PUT", "/weights", [{ role: name, weight: 2 }]],
    ] as const) {
      const answer = await door.request(service, path, { method, body, password: true });
      ensure(answer.status < 300, answer);
    }
    return true;
  });
  await on("slave-000", `mkdir -p /mnt/gv0/${name}/deep; echo ${name} > /mnt/gv0/${name}/deep/file`);
  marks.push(name);
}

/** All marks are there, and so many machines are one ensemble and one pool. */
async function expectWhole(size: number): Promise<void> {
  const core = (await outputs(stack)).machines.filter(({ role }) => role === "core");
  expect(core).toHaveLength(size);
  await until("all marks, and one leader", 120, async () => {
    const paths = { marathon: "/v2/apps", chronos: "/v1/scheduler/jobs", mesos: "/weights" };
    for (const [service, path] of Object.entries(paths)) {
      const { body } = await door.request(service, path, { password: true });
      for (const mark of marks) expect(body, service).toContain(mark);
    }
    const modes = await Promise.all(core.map(({ address }) => fourLetterWord(address, "srvr")));
    expect(modes.filter((mode) => mode.includes("Mode: follower"))).toHaveLength(size - 1);
    return true;
  });
  expect((await on("ops100", "gluster pool list")).match(/onnected/g)).toHaveLength(size);
  const files = async (hostname: string, folder: string) =>
    (await on(hostname, `cat ${folder}/mark*/deep/file`)).trim().split("\n");
  expect(await files("slave-001", "/mnt/gv0")).toEqual(marks);
  for (const { hostname } of core.slice(0, 3)) expect(await files(hostname, brickFolder), hostname).toEqual(marks);
}

/** Changes the core while the app is asked for: at the slaves' proxies, and at the front door, which is made again. */
async function resize(ids: number[], before?: () => Promise<void>): Promise<void> {
  await leaveMark();
  const values = await outputs(stack);
  const proxies = values.machines
    .filter(({ role }) => role === "slave")
    .map(({ address }) => new FrontDoor({ ...values, frontDoorAddress: address }));
  const served = ({ status }: { status: number }) => ensure(status === 200, status);
  const outages = new Outages({
    app: () => Promise.any(proxies.map((proxy) => proxy.requestPlain("demo-nginx", "/", 80).then(served))),
    door: () => door.request("demo-nginx", "/").then(served),
    mesos: () => door.mesos("/weights"),
  });
  try {
    configure(ids);
    await before?.();
    const { seconds } = await succeeded(up());
    console.log(`to ${ids.length} in ${seconds} s; longest outages: ${JSON.stringify(outages.longestSeconds)}`);
  } finally {
    await outages.stop();
  }
  await expectWhole(ids.length);
  expect(outages.longestSeconds.app).toBe(0);
}

beforeAll(async () => {
  configure([1]);
  await succeeded(up());
  door = new FrontDoor(await outputs(stack));
  await until("the app", 300, () => succeeded(npm("deploy", ["apps/demo-nginx/app.json", "-e", stack])));
});

afterAll(async () => {
  await succeeded(npm("down", [stack, "--yes"], limits));
  rmSync(configFile(stack));
});

it("one core machine becomes three, though the first attempt is killed while data is copied", () =>
  resize([1, 2, 3], () => killedAt(/copying zookeeper's data/, stack)));

it("the first machine cannot go", async () => {
  configure([2]);
  const { code, output } = await up();
  expect(code).toBe(1);
  expect(output).toContain("would take the place of ops100");
  expect((await door.request("demo-nginx", "/")).status).toBe(200);
});

it("three become five", () => resize([1, 2, 3, 4, 5]));

it("five become three, though the first attempt is killed when one member has the new list", () =>
  resize([1, 2, 3], () => killedAt(/Gate zookeeper-ops100 creat/, stack)));

// A mirror of packages is in all user data, and these machines install none.
it("other user data makes the core machines again one at a time, also when it is taken back half-way", async () => {
  const core = async () => (await outputs(stack)).machines.filter(({ role }) => role === "core");
  const before = await core();
  const outages = new Outages({
    async majority() {
      // A member answers this with or without a leader.
      const answers = await Promise.allSettled(before.map(({ address }) => fourLetterWord(address, "ruok")));
      ensure(answers.filter(({ status }) => status === "fulfilled").length >= 2, answers);
    },
  });
  try {
    configure([1, 2, 3], { "drover:aptMirror": "http://mirror.example/debian" });
    await killedAt(/(MachineReady ready-ops1\d0 updated.*){2}/s, stack);
    configure([1, 2, 3]);
    await succeeded(up());
  } finally {
    await outages.stop();
  }
  expect(outages.longestSeconds.majority).toBe(0);
  expect((await core()).filter(({ instance }, i) => instance !== before[i]?.instance).length).toBeGreaterThan(1);
  await expectWhole(3);
});

it("three become one", () => resize([1]));
