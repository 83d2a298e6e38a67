import { readFileSync } from "node:fs";
import { readText, sendRequest } from "@drover/lib/http/client";
import { type HttpServer, listen } from "@drover/lib/http/server";
import { mesosAgentPort } from "@drover/lib/ports";
import { beforeAll, expect, it } from "vitest";
import { stringify } from "yaml";
import { testName as app, testApp } from "../../cli/verify/test-app";
import { keyFile } from "../../components/machines/ssh-options";
import { Machines } from "../../plugins/drover/test/machines";
import { Load } from "../cluster/support/load";
import { PublicEndpoint } from "../cluster/support/public-endpoint";
import { ensure, until } from "../cluster/support/until";
import { shipped } from "../engine/support/environment";
import { Checkout } from "../upgrade/support/checkout";
import { addresses, anyRealAddress, clusterSubnet } from "./support/azure/addresses";
import { redirectToMocks } from "./support/azure/checkout";
import { Compute, numbers } from "./support/azure/compute";
import { Platform } from "./support/azure/platform";
import { type Guest, relayMirror } from "./support/guest";
import { inSteps, readyTimeoutSeconds } from "./support/steps";

// `drover` operates a cluster with `cloud: azure`. Azure's API is a mock that boots each machine from its real model.

const stack = "selftest-azure";
const domain = `${stack}.drover.localhost`;
const [containerName, guestName] = ["slave-000000", "slave-000001"];

let machines: Machines;
let platform: Platform;
let compute: Compute;
let hook: HttpServer;
let checkout: Checkout;
let endpoint: PublicEndpoint;
let guest: Guest;

const drover = (command: string, ...words: string[]) =>
  checkout.run("./drover", [command, ...words, "-e", stack], { showsProgress: true });

async function upWith(setting: string, value: string): Promise<void> {
  await drover("config", "set", setting, value);
  await drover("up");
}

const status = () => drover("status", "--timeout", "120");

/** A new member's agent can register before its volume driver has pulled its image. */
async function expectHealthy(): Promise<void> {
  await until("a healthy cluster", 300, async () => {
    const printed = await status();
    ensure(printed.includes(`Cluster ${stack}: healthy`), printed);
    return true;
  });
}

interface Agent {
  id: string;
  active: boolean;
  deactivated?: boolean;
  attributes: Record<string, unknown>;
}

/** The registered agents, by their machines' names. */
async function agents(): Promise<Record<string, Agent>> {
  const { slaves } = await endpoint.mesos<{ slaves: Agent[] }>("/slaves");
  return Object.fromEntries(slaves.map((agent) => [agent.attributes.machine, agent]));
}

const tasks = async () =>
  (await endpoint.marathon<{ tasks: { id: string; host: string }[] }>(`/v2/apps/${app}/tasks`)).tasks;

async function expectTasksOn(...members: number[]): Promise<void> {
  expect((await tasks()).map(({ host }) => host).sort()).toEqual(members.map((number) => machines.address(number)));
}

/** Azure's health probe of the guest. @returns the status, or why there is none */
function probe(): Promise<number | string> {
  const url = `http://${machines.address(numbers.guestMember)}:${mesosAgentPort}/health`;
  return sendRequest(url, { localAddress: addresses.platform, agent: false, timeoutMs: 15_000 }).then(
    ({ status }) => status,
    ({ code }) => (code === "ECONNREFUSED" ? "refused" : "no response"),
  );
}

async function withoutFailedRequests(work: () => Promise<void>): Promise<void> {
  const load = new Load(endpoint, app, 1800);
  await work().finally(() => load.stop());
  expect(load.failures).toEqual([]);
}

beforeAll(async () => {
  machines = await Machines.make("guest", true);
  await relayMirror(machines);
  platform = await Platform.create(machines);
  await platform.start();
  checkout = await Checkout.ofWorkingTree();
  compute = new Compute(machines, platform, checkout.path(keyFile(stack)));
  hook = await listen(
    async (request, response) => {
      await compute.apply(JSON.parse(await readText(request))).then(
        (outputs) => response.end(JSON.stringify(outputs)),
        (error: Error) => response.writeHead(500).end(error.message),
      );
    },
    0,
    "127.0.0.1",
  );
  await redirectToMocks(checkout, `http://127.0.0.1:${hook.port}/`);
  const config = {
    ...shipped("azure-test"),
    "drover:domain": domain,
    "drover:slaves": "1",
    // Spot machines get no termination notice.
    "drover:pools": undefined,
    "drover:network": { subnet: clusterSubnet },
    "drover:slave": { cpus: 2, memoryMb: 1024, diskMb: 4000 },
    "drover:aptMirror": "http://deb.debian.org/debian",
    "drover:readyTimeoutSeconds": readyTimeoutSeconds,
  };
  await checkout.write(`stacks/Pulumi.${stack}.yaml`, stringify({ config }));
});
inSteps(async () => {
  await checkout?.stop();
  await hook?.close();
  await machines?.remove();
  await platform?.stop();
  await checkout?.remove();
});

it("`up` creates a cluster through its bastion, with images from its registry", async () => {
  await drover("up", "--no-check");
  endpoint = new PublicEndpoint(
    JSON.parse(await checkout.pulumi("stack", "output", "--json", "--show-secrets", "-s", stack)),
  );
  expect(Object.keys(await agents())).toEqual([containerName]);
  await expectHealthy();
});

it("`status` warns of a member whose volume driver has stopped", async () => {
  await machines.run(numbers.containerMember, "systemctl stop volumes");
  expect(await status()).toContain(`cannot be mounted on ${containerName}`);
  await machines.run(numbers.containerMember, "systemctl start volumes");
});

it("`logs` and `ssh` reach a member, although the stack does not list it", async () => {
  for (const name of ["volumes", containerName])
    expect(await drover("logs", name, "--lines", "1000")).toContain("Stopped volumes.service");
  expect(await checkout.run("./drover", ["ssh", "-e", stack, containerName, "hostname"])).toBe(`${containerName}\n`);
});

it("`replace` and `autoscale` say that they cannot remove a member", async () => {
  await expect(drover("replace", containerName, "--yes")).rejects.toThrow("only the cloud can recreate");
  const autoscale = `./drover autoscale -e ${stack} --max 2 --dry-run 2>&1`;
  expect(await checkout.run("sh", ["-c", autoscale])).toContain("a scale set is only scaled out");
});

it("a new member boots with cloud-init's Azure data source, and joins in its zone", async () => {
  await upWith("slaves", "2");
  guest = compute.guest as Guest;
  expect(compute.instance(numbers.guestMember)?.reports).toEqual(["Ready"]);
  const result = JSON.parse(await guest.run("cat /run/cloud-init/result.json")).v1;
  expect(result).toEqual({ datasource: "DataSourceAzure [seed=/dev/sr0]", errors: [] });
  expect(String((await agents())[guestName]?.attributes.zone)).toBe("2");
  expect(await probe()).toBe(200);
  await expectHealthy();
});

it("the member has no route out, and none of Azure's real addresses", async () => {
  expect(await guest.run("ip route show default")).toBe("");
  const driver = "/proc/$(docker inspect --format '{{.State.Pid}}' volumes)/root/usr/local/lib/drover";
  const code = `/usr/lib/python3/dist-packages/cloudinit/sources /etc/drover /etc/systemd /usr/local/sbin ${driver}`;
  expect(await guest.run(`grep -rlE '${anyRealAddress}' ${code} /var/lib/drover/config || [ $? = 1 ]`)).toBe("");
});

it("it runs a task with the shared volume, which cannot reach the metadata service", async () => {
  const { images } = JSON.parse(readFileSync(checkout.path(".drover/images.json"), "utf8"));
  const { upgradeStrategy: _, ...server } = testApp("", `${addresses.services}/${images.haproxy}`, "", ["shared"]);
  const healthChecks = [{ protocol: "HTTP", path: "/", intervalSeconds: 3, timeoutSeconds: 20 }];
  await checkout.write("app.json", JSON.stringify({ ...server, id: app, instances: 2, healthChecks }));
  await drover("deploy", "--timeout", "900", "app.json");
  await expectTasksOn(numbers.containerMember, numbers.guestMember);

  const targets = [`${addresses.metadata}/80`, `${addresses.platform}/80`, `${addresses.services}/443`];
  const connect = `for to in ${targets.join(" ")}; do timeout 10 bash -c "</dev/tcp/$to" && echo $to & done; wait`;
  const task = "$(docker ps --quiet --filter=volume=/verify/shared)";
  expect(await guest.run(`docker exec ${task} bash -c '${connect}'`)).toBe(`${addresses.services}/443`);
});

it("an update in place reaches both members, and keeps their tasks", async () => {
  const ids = async () => (await tasks()).map(({ id }) => id).sort();
  const before = await ids();
  await withoutFailedRequests(() => upWith("slave.cpus", "3"));
  expect(Object.values(await agents())).toMatchObject([{ resources: { cpus: 3 } }, { resources: { cpus: 3 } }]);
  expect(await ids()).toEqual(before);
});

it("it drains for a scheduled reboot, and returns without refusing a health probe", async () => {
  const { id } = (await agents())[guestName] as Agent;
  await withoutFailedRequests(() => compute.announce(numbers.guestMember, "Reboot"));
  await expectTasksOn(numbers.containerMember, numbers.containerMember);

  const bootId = () => guest.run("cat /proc/sys/kernel/random/boot_id");
  const before = await bootId();
  await guest.run("systemd-run --on-active=3 --timer-property=AccuracySec=1 systemctl reboot");
  const results = new Set<number | string>();
  await until("the agent to stop and return", 1200, async () => {
    const result = await probe();
    if (result !== 200) results.add(result);
    return (result === 200 && results.size > 0) || undefined;
  });
  expect(await bootId()).not.toBe(before);
  compute.instance(numbers.guestMember)?.finishEvent();
  await until("the agent's reactivation", 600, async () => {
    const agent = (await agents())[guestName];
    ensure(agent?.id === id && agent.active && !agent.deactivated, agent ?? "not registered");
    return true;
  });
  // A refused connection or an HTTP error would make Azure replace the member at once.
  expect([...results]).toEqual(["no response"]);
  expect(await guest.run("systemctl list-units --failed --plain --no-legend")).toBe("");
});

it("a termination notice drains it without a failed request", async () => {
  await drover("scale", app, "3", "--timeout", "900");
  await expectTasksOn(numbers.containerMember, numbers.containerMember, numbers.guestMember);
  await withoutFailedRequests(() => upWith("slaves", "1"));
  expect(Object.keys(await agents())).toEqual([containerName]);
  await expectTasksOn(...Array(3).fill(numbers.containerMember));
});

it("the mocks have accepted every request, including the volume drivers'", () => {
  expect(platform.rejected).toEqual([]);
  expect(new Set(platform.management.http.requests.map(({ response }) => response?.status))).toEqual(new Set([200]));
});

it("`down` deletes every machine", async () => {
  await drover("down", "--yes");
  expect([...platform.instances.keys()]).toEqual([]);
});
