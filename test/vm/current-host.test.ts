import { beforeAll, expect, it } from "vitest";
import { Machines, owner } from "../../plugins/drover/test/machines";
import { holding } from "../cluster/support/task-limits";
import { ensure, until } from "../cluster/support/until";
import type { Guest } from "./support/guest";
import { emulatedCore, inSteps, shown } from "./support/steps";
import { bootWorkstation, enterCheckout } from "./support/workstation";

// The README's first commands, for the smallest cluster.

let machines: Machines;
let guest: Guest;

/** Runs a command line in the guest's checkout, as a user with sudo. */
async function typed(line: string, input?: object): Promise<string> {
  const options = ["BatchMode=yes", "StrictHostKeyChecking=no", "UserKnownHostsFile=/dev/null", "LogLevel=ERROR"];
  const login = ["-F", "none", "-i", machines.keyFile, ...options.map((option) => `-o${option}`)];
  const script = `${enterCheckout} DROVER_ENV=ci; ${line}`;
  return (await shown("ssh", [...login, `${owner}@${machines.address(0)}`, script], JSON.stringify(input))).stdout;
}

beforeAll(async () => {
  machines = await Machines.make("guest", true);
  guest = await bootWorkstation(machines);
});
inSteps(() => machines?.remove());

it("the host has cgroup v2, AppArmor, and a current Docker with BuildKit and the containerd image store", async () => {
  const { ServerVersion, CgroupVersion, SecurityOptions, DriverStatus, ClientInfo } = JSON.parse(
    await guest.run("docker info --format json"),
  );
  expect(Number.parseInt(ServerVersion, 10)).toBeGreaterThanOrEqual(28);
  expect(CgroupVersion).toBe("2");
  expect(SecurityOptions).toContain("name=apparmor");
  expect(DriverStatus.flat()).toContain("io.containerd.snapshotter.v1");
  expect(ClientInfo.Plugins).toContainEqual(expect.objectContaining({ Name: "buildx" }));
  expect(await guest.run("ip route show default; docker volume ls --quiet")).toBe("");
});

it("`npm run up` fills the image store, and starts a cluster", async () => {
  for (const [key, value] of Object.entries(emulatedCore)) {
    await typed(`echo '  drover:${key}: "${value}"' >>stacks/Pulumi.ci.yaml`);
  }
  await typed("npm run up -- ci");
  expect(Number(await guest.run("sysctl --values fs.inotify.max_user_instances"))).toBeGreaterThanOrEqual(512);
});

it("the example app answers, and the cluster is healthy", async () => {
  await typed("./drover deploy apps/demo-nginx/app.json --timeout 1800");
  expect(await typed("curl --silent --fail --insecure https://demo-nginx.ci.drover.localhost:8543/")).toContain(
    "nginx",
  );
  expect(await typed("./drover status --timeout 120")).toMatch(/: healthy$/m);
});

it("a pod starts", async () => {
  const main = { name: "main", resources: { cpus: 0.1, mem: 32 }, exec: { command: { shell: "exec sleep 7777" } } };
  const containers = [{ ...main, image: { kind: "DOCKER", id: "nginx:latest" } }];
  await typed("./drover deploy --timeout 1800 -", { id: "pod", containers });
  expect(await guest.run("pgrep --count --exact --full 'sleep 7777'")).toBe("1");
});

it("a command task cannot exceed its memory", async () => {
  await typed("./drover deploy --timeout 10 - || true", {
    id: "hog",
    cmd: `sleep 15; ${holding(100)}`,
    cpus: 0.1,
    mem: 32,
  });
  await until("the report", 900, async () => {
    const printed = await typed("./drover apps || true");
    ensure(printed.includes("out of memory"), printed);
    return true;
  });
});

it("AppArmor has denied nothing", async () => {
  const log = await guest.run("journalctl --quiet _TRANSPORT=kernel _TRANSPORT=audit");
  expect(log).toContain('apparmor="STATUS"');
  expect(log).not.toContain('apparmor="DENIED"');
});

it("`npm run down` removes the cluster", async () => {
  await typed("npm run down -- ci --yes");
  const labelled = "--quiet --filter label=drover.stack";
  expect(
    await guest.run(`docker ps --all ${labelled}; docker volume ls ${labelled}; docker network ls ${labelled}`),
  ).toBe("");
});
