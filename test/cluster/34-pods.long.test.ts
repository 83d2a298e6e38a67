import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type CommandResult, run, succeeded } from "./support/cli";
import { LocalCluster } from "./support/local";

const name = "of-pods";
const folder = mkdtempSync(join(tmpdir(), "drover-pods-"));

const drover = (...words: string[]): Promise<CommandResult> => run("./drover", words, { timeoutSeconds: 240 });

/** Deploys a pod of nginx and a second container that runs `shell`. */
function deploy(shell: string, ...options: string[]): Promise<CommandResult> {
  const common = { image: { kind: "DOCKER", id: "nginx:latest" }, resources: { cpus: 0.02, mem: 32 } };
  const healthCheck = { http: { endpoint: "http", path: "/" }, intervalSeconds: 3, timeoutSeconds: 2 };
  const containers = [
    { ...common, name: "web", endpoints: [{ name: "http", containerPort: 80, hostPort: 0 }], healthCheck },
    { ...common, name: "side", exec: { command: { shell } }, environment: { WHO: "side" } },
  ];
  const pod = { id: name, labels: { HAPROXY_GROUP: "external" }, networks: [{ mode: "container/bridge" }], containers };
  writeFileSync(join(folder, "pod.json"), JSON.stringify({ ...pod, executorResources: { cpus: 0.01 } }));
  return drover("deploy", join(folder, "pod.json"), ...options);
}

async function listed(): Promise<object> {
  const rows = JSON.parse((await succeeded(drover("apps", "--json"))).stdout) as { id: string }[];
  return rows.find(({ id }) => id === `/${name}`) ?? {};
}

beforeAll(async () => void (await LocalCluster.running()));
afterAll(async () => {
  rmSync(folder, { recursive: true });
  await drover("remove", name, "--yes");
});

it("a pod is deployed with an address, and has a shell in each container", async () => {
  const { stdout } = await succeeded(deploy("trap exit TERM; sleep 9999 & wait"));
  expect(stdout).toMatch(new RegExp(`^https://${name}\\.`));
  expect(await listed()).toMatchObject({ kind: "pod", state: "healthy", healthy: 1, address: stdout.trim() });
  const who = async (...options: string[]) =>
    (await succeeded(drover("exec", name, ...options, "--", 'echo "[$WHO]"'))).stdout;
  expect([await who(), await who("--container", "side")]).toEqual(["[]\n", "[side]\n"]);
});

it("a version whose second container crashes fails everywhere, and is rolled back", async () => {
  const { code, output } = await deploy("echo config file is missing >&2; exit 3", "--timeout", "60");
  expect(output).toMatch(/is not up after 60 s: the new version waits: .*container side: .*status 3/);
  expect(output).toContain("  config file is missing");
  expect(code).toBe(1);
  expect(await listed()).toMatchObject({ state: "failing" });
  const status = await drover("status", "--timeout", "30");
  expect([status.code, status.stdout]).toEqual([1, expect.stringContaining(`${name}: the new version waits`)]);
  await succeeded(drover("rollback", name));
  expect(await listed()).toMatchObject({ state: "healthy" });
});

it("one instance is stopped, and the pod is restarted", async () => {
  await succeeded(drover("scale", name, "2"));
  const instances = async (): Promise<string[]> => (await drover("stop", name)).output.match(/slave-\d+\/\w+/g) ?? [];
  const [first = "", second] = await instances();
  await succeeded(drover("stop", name, "--instance", first, "--scale"));
  expect(await instances()).toEqual([second]);
  await succeeded(drover("restart", name));
  expect(await instances()).toEqual([expect.not.stringContaining(second ?? "")]);
});
