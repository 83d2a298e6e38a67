import { readFileSync } from "node:fs";
import { beforeAll, expect, it } from "vitest";
import { outputs } from "../../cli/pulumi/stack";
import { agentFolder } from "../../components/core/ports";
import { type OpenPort, openPorts } from "../../templates/firewall/open-ports";
import { run, succeeded } from "../cluster/support/cli";
import { expectDocumentedPorts } from "../cluster/support/listening";
import { PublicEndpoint } from "../cluster/support/public-endpoint";
import { until } from "../cluster/support/until";
import { core, on, slave, stack } from "./support/secure";

const drover = (...words: string[]) => succeeded(run("./drover", words, { timeoutSeconds: 1100 }));

/** An unused address in the cluster's own subnet. It replaces the metadata address in the slave's firewall script. */
const metadata = slave.replace(/\d+$/, "250");
const firewall = "/usr/local/sbin/drover-host-firewall";

/** "address/port" for the table's rows, using a range's first port. It omits the agent, which its executors must reach. */
const endpointsFor = (...who: OpenPort["reachedFrom"][]) =>
  openPorts
    .filter(
      ({ port, service, reachedFrom }) =>
        who.includes(reachedFrom) && !port.endsWith("udp") && service !== "mesos-agent",
    )
    .map(({ machine, port }) => `${{ core, slave }[machine]}/${Number.parseInt(port, 10)}`);
const forTasks = endpointsFor("outside", "tasks").sort();
const forMachines = [`${metadata}/80`, ...endpointsFor("frameworks", "machines")];
const forCore = endpointsFor("core");
const paths = ["/run/docker.sock", "/mnt/gv0", "/var/lib/drover/volumes", "/usr/lib/ssl/glusterfs.key"];

/** Prints everything that it can access, on one line. A refused connection counts as access. Bit 13 is CAP_NET_RAW. */
const probe = `echo got $(
for place in ${[...forTasks, ...forMachines, ...forCore].join(" ")}; do
  { timeout 10 bash -c "exec 3<>/dev/tcp/$place" 2>/dev/null; [ $? = 124 ] || echo $place; } &
done
for path in ${paths.join(" ")}; do [ ! -r $path ] || echo $path; done
[ $((0x$(sed -n 's/^CapEff:.//p' /proc/self/status) >> 13 & 1)) = 0 ] || echo raw
wait)`;

const found = (line: string) => line.trim().split(" ").slice(1).sort();

let frontDoor: PublicEndpoint;

const post = (kind: string, body: object) => {
  const [service, path] = kind === "jobs" ? ["chronos", "/v1/scheduler/iso8601"] : ["marathon", `/v2/${kind}`];
  return frontDoor.request(service, path, { method: "POST", body, password: true, timeoutSeconds: 60 });
};

beforeAll(async () => {
  await drover("up", stack);
  frontDoor = new PublicEndpoint(await outputs(stack));
  expect(await on("slave-000", `cat ${firewall}`)).toContain("-A DROVER-TASKS -d 169.254.169.254 -j DROP");
  await on(
    "slave-000",
    `set -e; sed -i 's/169.254.169.254/${metadata}/' ${firewall}; ${firewall} up; ip address replace ${metadata} dev lo`,
  );
});

it("machines listen only on the documented ports", async () => expectDocumentedPorts(stack, await outputs(stack)));

it("a slave's system services reach everything except core-only ports", async () => {
  const asService = await on("slave-000", `systemd-run --quiet --scope sh <<'END'\n${probe}\nEND`);
  const own = forCore.filter((place) => place.startsWith(slave));
  expect(found(asService)).toEqual([...forTasks, ...own, ...forMachines, ...paths, "raw"].sort());
  expect(found(await on("slave-000", `docker exec -i volumes sh <<'END'\n${probe}\nEND`))).toContain(`${metadata}/80`);
});

it("the task user gains no access by running in a system scope", async () => {
  const asNobody = "systemd-run --quiet --scope setpriv --reuid=nobody --regid=nogroup --clear-groups sh";
  expect(found(await on("slave-000", `${asNobody} <<'END'\n${probe}\nEND`))).toEqual(forTasks);
});

const image = "nginx:latest";
const resources = { cpus: 0.1, mem: 64 };
const cmd = `${probe}; sleep 1000`;
const app = (more: object) => ({ cmd, ...resources, container: { type: "DOCKER", docker: { image, ...more } } });
const pod = (more: object) => ({
  containers: [{ name: "one", resources, exec: { command: { shell: cmd } }, ...more }],
});

it.concurrent.each([
  ["on-a-bridge", "apps", app({ network: "BRIDGE" })],
  ["on-the-host", "apps", app({ network: "HOST" })],
  ["plain-app", "apps", { cmd, ...resources, user: "root" }],
  ["image-pod", "pods", pod({ image: { kind: "DOCKER", id: image } })],
  ["plain-job", "jobs", { command: probe, ...resources }],
])("the task %s reaches only the ports that are open to tasks", async (name, kind, definition) => {
  const { status, body } = await post(kind, { [kind === "jobs" ? "name" : "id"]: name, ...definition });
  expect(status, body).toBeLessThan(300);
  const read = `find ${agentFolder}/slaves -path '*${name}*' -name stdout -exec cat {} + | grep -m 1 ^got`;
  expect(found(await until(`the probe output of ${name}`, 240, () => on("slave-000", read)))).toEqual(forTasks);
});

const socket = { containerPath: "/s", hostPath: "/run/docker.sock", mode: "RW" };

it.each([
  ["privileged", "apps", app({ privileged: true })],
  ["parameter pid", "apps", app({ parameters: [{ key: "pid", value: "host" }] })],
  ["docker.sock", "apps", { container: { type: "DOCKER", docker: { image }, volumes: [socket] } }],
  ["without an image", "pods", pod({})],
  ["/etc/shadow", "pods", pod({ artifacts: [{ uri: "file:///etc/shadow" }] })],
  ["docker.sock", "jobs", { container: { type: "DOCKER", image, volumes: [socket] } }],
])("rejects %s in %s", async (what, kind, definition) => {
  const { body } = await post(kind, { [kind === "jobs" ? "name" : "id"]: "greedy", ...definition });
  expect(body).toMatch(new RegExp(`${what}.* requires an entry in drover:unconfined`));
});

const folder = (name: string) => ({ containerPath: "/v", hostPath: `/mnt/gv0/${name}`, mode: "RW" });
const block = (external: object) => ({ containerPath: "/v", mode: "RW", external: { name: "postgis", ...external } });
const appWith = (volume: object) => ({
  instances: 0,
  upgradeStrategy: { minimumHealthCapacity: 0, maximumOverCapacity: 0 },
  container: { type: "DOCKER", docker: { image }, volumes: [volume] },
});
const jobWith = (volume: object) => ({
  command: "true",
  disabled: true,
  container: { type: "DOCKER", image, volumes: [volume] },
});
const imagePod = (more: object) => pod({ image: { kind: "DOCKER", id: image }, ...more });

it.each([
  ["volumeUsers.docker", "apps", appWith(folder("docker"))],
  ["volumeUsers.media", "apps", appWith(folder("media"))],
  ["volumeUsers.postgis", "apps", appWith(block({ provider: "dvdi", options: { "dvdi/driver": "rexray" } }))],
  [
    "volumeUsers.docker",
    "pods",
    {
      ...imagePod({ volumeMounts: [{ name: "v", mountPath: "/v" }] }),
      volumes: [{ name: "v", host: "/mnt/gv0/docker" }],
    },
  ],
  ["volumeUsers.docker", "jobs", jobWith(folder("docker"))],
  ["volumeUsers.postgis", "jobs", jobWith(block({ provider: "rexray" }))],
  ["variable LD_PRELOAD", "apps", { ...app({}), env: { LD_PRELOAD: "/mnt/gv0/greedy/a.so" } }],
  ["variable DOCKER_CONFIG", "pods", imagePod({ environment: { DOCKER_CONFIG: "a\n" } })],
  ["variable PATH", "jobs", { ...jobWith(folder("greedy")), environmentVariables: [{ name: "PATH", value: "." }] }],
])("names %s when it rejects one of the %s", async (what, kind, definition) => {
  const { body } = await post(kind, { [kind === "jobs" ? "name" : "id"]: "greedy", ...definition });
  expect(body).toContain(what);
});

it.each([
  ["apps", { id: "/lodger/web", ...appWith(folder("media")) }],
  ["jobs", { name: "lodger_backup", ...jobWith(folder("media")) }],
])("%s may use a folder that the environment shares with them", async (kind, definition) => {
  const { status, body } = await post(kind, definition);
  expect(status, body).toBeLessThan(300);
});

it("a job that is listed as unconfined writes to the shared volume, which has TLS", async () => {
  const { schedule: _, ...job } = JSON.parse(readFileSync("apps/chronos-jobs/shared-volume-usage.json", "utf8"));
  await post("jobs", job);
  await until("the job's report", 120, () => on("slave-000", "grep % /mnt/gv0/reports/usage"));
  expect(await on("ops100", "gluster volume info gv0")).toContain("server.ssl: on");
});
