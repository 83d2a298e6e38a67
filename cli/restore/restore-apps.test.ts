import { keyRing, seal } from "@drover/lib/sealed-secret";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { declaredDefinitions } from "./declared";
import { lossesOf, stepsOf } from "./plan";
import { changesIn, SimulatedCluster } from "./test/simulated-cluster";

vi.mock("@drover/lib/mesos/scheduler", () => import("../../services/marathon/test/simulated-mesos"));

const [oldKey, newKey] = ["a".repeat(64), "b".repeat(64)];
const app = (id: string, more: object = {}) => ({ id, cmd: "serve", cpus: 0.1, mem: 16, portDefinitions: [], ...more });
const pod = (id: string, more: object = {}) => ({
  id,
  // The mock Mesos does not launch task groups.
  scaling: { kind: "fixed", instances: 0 },
  containers: [{ name: "main", resources: { cpus: 0.1, mem: 16 }, exec: { command: { shell: "serve" } } }],
  ...more,
});
const stateful = (size: number) =>
  app("/shop/db", {
    role: "shop",
    container: { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", persistent: { size } }] },
  });
const appsOnly = { skip: ["shared-volume:gv0"] };

let cluster: SimulatedCluster;
beforeEach(async () => {
  cluster = await SimulatedCluster.start(oldKey);
});
afterEach(() => cluster.close());

async function replaceCluster(key = newKey): Promise<void> {
  await cluster.close();
  cluster = await SimulatedCluster.start(key);
}
const show = async (id: string) => (await cluster.marathon.ok("GET", `/v2/apps${id}`)).app;

it("unchanged apps keep their tasks, changed apps roll, deleted apps return and newer apps stay", async () => {
  await cluster.deploy(app("/same", { instances: 2 }), app("/changed", { instances: 2 }), app("/deleted"));
  const backup = await cluster.backUp();
  await cluster.marathon.ok("POST", "/v2/apps/same/restart");
  await cluster.marathon.ok("DELETE", "/v2/apps/deleted");
  await cluster.deploy(app("/changed", { instances: 2, cmd: "serve v2" }), app("/newer"));
  const untouched = [...cluster.tasks("same"), ...cluster.tasks("newer")];
  const serving: number[] = [];
  cluster.marathon.mesos.onLaunch = () => {
    serving.push(cluster.marathon.mesos.inState("TASK_RUNNING").filter(({ id }) => id.startsWith("changed")).length);
  };

  const plan = await cluster.restore(backup, appsOnly);

  expect(stepsOf(plan).map(({ name, action, notes }) => [name, action, ...notes])).toEqual([
    ["app:/changed", "update", "cmd"],
    ["app:/deleted", "create"],
    ["app:/newer", "keep", "not in the backup; --prune removes it"],
    ["app:/same", "unchanged"],
  ]);
  expect(cluster.tasks()).toEqual(expect.arrayContaining(untouched));
  expect(Math.min(...serving)).toBe(2);
  expect(await show("/changed")).toMatchObject({ cmd: "serve", tasksRunning: 2 });
  const { tasks } = await cluster.marathon.ok("GET", "/v2/tasks");
  expect(tasks.map(({ id }: { id: string }) => id).sort()).toEqual(cluster.tasks().sort());
  expect(changesIn(await cluster.plan(backup, appsOnly))).toEqual({});
});

it("a new cluster gets the apps, pods and group settings, with secrets sealed by its own key", async () => {
  const secrets = (key: string) => ({ secrets: { token: { source: seal(key, "one") } } });
  await cluster.marathon.ok("PUT", "/v2/groups/shop", { enforceRole: true, dependencies: ["/base"] });
  await cluster.marathon.ok("PUT", "/v2/groups/empty", {});
  await cluster.marathon.ok(
    "POST",
    "/v2/pods",
    pod("/pod", { ...secrets(oldKey), environment: { A: { secret: "token" } } }),
  );
  const labels = { secrets: "sealed:text" };
  await cluster.deploy(app("/base"), app("/shop/web", { env: { B: seal(oldKey, "two") }, labels, ...secrets(oldKey) }));
  const backup = await cluster.backUp();
  await replaceCluster();
  const launched: string[] = [];
  cluster.marathon.mesos.onLaunch = ({ id }) => void launched.push(id.split(".")[0] ?? "");

  await cluster.restore(backup);

  expect(await show("/shop/web")).toMatchObject({
    env: { B: seal(newKey, "two") },
    labels,
    role: "shop",
    ...secrets(newKey),
  });
  const { groups, pods } = await cluster.definitions();
  expect(groups).toEqual(expect.arrayContaining([...backup.definitions.groups]));
  expect(pods).toMatchObject([secrets(newKey)]);
  expect(launched).toEqual(["base", "shop_web"]);
  expect(changesIn(await cluster.plan(backup, appsOnly))).toEqual({});
});

it("a secret that was resealed by a key rotation is no change", async () => {
  await cluster.deploy(app("/web", { env: { TOKEN: seal(oldKey, "value") } }));
  const backup = await cluster.backUp();
  await replaceCluster(keyRing([newKey, "c".repeat(64)]));
  await cluster.deploy(app("/web", { env: { TOKEN: seal("c".repeat(64), "value") } }));
  expect(changesIn(await cluster.plan(backup, appsOnly))).toEqual({});
});

it("a secret without its key, or a definition that Marathon rejects, stops the restore before any change", async () => {
  await cluster.deploy(app("/secret", { env: { TOKEN: seal(oldKey, "value") } }), app("/plain"));
  const backup = { ...(await cluster.backUp()), secretsKey: undefined };
  await replaceCluster();
  await expect(cluster.plan(backup)).rejects.toThrow("app:/secret: neither the backup nor this cluster has the key");

  await cluster.deploy(app("/plain/inside"));
  await expect(cluster.plan(backup, { skip: ["app:/secret"] })).rejects.toThrow(
    /Marathon rejects app:\/plain: .* is both/,
  );
  expect((await cluster.definitions()).apps).toMatchObject([{ id: "/plain/inside" }]);
});

it("one app or one group can be restored alone, and a misspelled name is rejected", async () => {
  await cluster.deploy(app("/shop/web"), app("/shop/api"), app("/blog"));
  await cluster.chronos.post({ name: "nightly", schedule: "0 3 * * *" });
  const backup = await cluster.backUp();
  await replaceCluster();
  expect(changesIn(await cluster.plan(backup, { apps: ["/blog"] }))).toEqual({ "app:/blog": "create" });
  const group = { apps: ["/shop"], skip: ["app:/shop/api"] };
  expect(changesIn(await cluster.plan(backup, group))).toEqual({ "app:/shop/web": "create" });
  await expect(cluster.plan(backup, { apps: ["/blogg"] })).rejects.toThrow(
    "not in the backup; did you mean app:/blog?",
  );
  await expect(cluster.plan(backup, { skip: ["app:/bloc"] })).rejects.toThrow("app:/bloc is neither in the backup");
});

it("pruning removes newer apps and pods, and reports the persistent volumes that it destroys", async () => {
  const backup = await cluster.backUp();
  await cluster.marathon.ok("POST", "/v2/pods", pod("/pod"));
  await cluster.deploy(app("/web"), stateful(16));
  expect(lossesOf(await cluster.restore(backup))).toEqual([]);
  expect(cluster.marathon.mesos.volumeIds).toHaveLength(1);

  expect(lossesOf(await cluster.restore(backup, { prune: true }))).toMatchObject([{ name: "app:/shop/db" }]);
  expect(await cluster.definitions()).toMatchObject({ apps: [], pods: [] });
  expect(cluster.tasks()).toEqual([]);
});

it("an app is replaced when its persistent volumes or its kind have changed", async () => {
  await cluster.deploy(stateful(16), app("/either"));
  const backup = await cluster.backUp();
  for (const id of ["/shop/db", "/either"]) await cluster.marathon.ok("DELETE", `/v2/apps${id}`);
  await cluster.marathon.settle();
  await cluster.marathon.settle();
  await cluster.marathon.ok("POST", "/v2/pods", pod("/either"));
  await cluster.deploy(stateful(32));
  const [newer] = cluster.marathon.mesos.volumeIds;

  const plan = await cluster.restore(backup, appsOnly);

  expect(changesIn(plan)).toEqual({ "app:/either": "replace", "app:/shop/db": "replace" });
  expect(lossesOf(plan)).toMatchObject([{ name: "app:/shop/db" }]);
  expect(cluster.marathon.mesos.volumeIds).toEqual([expect.not.stringContaining(newer ?? "")]);
  expect(changesIn(await cluster.plan(backup, appsOnly))).toEqual({});
});

it("a service port that another app has taken is reassigned once", async () => {
  await cluster.deploy(app("/saved", { portDefinitions: [{ port: 0 }] }));
  const backup = await cluster.backUp();
  await replaceCluster();
  await cluster.deploy(app("/newer", { portDefinitions: [{ port: 0 }] }));

  const { services } = await cluster.restore(backup);

  expect(services.at(-1)?.notes).toEqual(["service port 10000 now belongs to /newer, so it gets another"]);
  expect((await show("/saved")).portDefinitions).toMatchObject([{ port: 10001 }]);
  expect(changesIn(await cluster.plan(backup, appsOnly))).toEqual({});
});

it("declared apps stay as Pulumi's state has them, and another cluster's registry is never deployed", async () => {
  const registry = app("/docker", { env: { WRITERS_FILE: seal(oldKey, "old password") } });
  await cluster.deploy(registry, app("/kept"), app("/shop/deleted"));
  const backup = await cluster.backUp();
  await replaceCluster();
  const [kept, added] = [app("/kept", { cmd: "declared" }), app("/added")];
  await cluster.deploy(kept, added);
  const group = { id: "shop", apps: [app("deleted", { cmd: "declared" })] };
  const inputs = { definition: group, secrets: { TOKEN: "value" }, secretsKey: newKey };
  cluster.declared = declaredDefinitions(
    [
      ...[kept, added].map((definition) => ({ urn: "", type: "drover:index:MarathonApp", inputs: { definition } })),
      { urn: "", type: "drover:index:MarathonGroup", inputs },
      { urn: "", type: "drover:index:MarathonApp", inputs: { definition: registry, core: [{ stack: "second" }] } },
    ],
    "test",
  );

  const plan = await cluster.restore(backup, { ...appsOnly, prune: true });

  expect(plan.services.map(({ id, action }) => `${action} ${id}`)).toEqual(["keep /kept", "create /shop/deleted"]);
  expect(await show("/kept")).toMatchObject({ cmd: "declared" });
  expect(await show("/shop/deleted")).toMatchObject({ cmd: "declared", env: { TOKEN: seal(newKey, "value") } });
});

it("an app that does not start is reported, and the others are restored", async () => {
  await cluster.deploy(app("/fits"));
  await cluster.marathon.ok("POST", "/v2/apps", app("/picky", { constraints: [["rack", "CLUSTER", "none"]] }));
  const backup = await cluster.backUp();
  await replaceCluster();
  expect(await cluster.apply(await cluster.plan(backup), backup)).toEqual([
    expect.stringMatching(/^picky is not up after 60 s: 0 of 1 .*rack CLUSTER none/),
  ]);
  expect(cluster.tasks("fits")).toHaveLength(1);
  expect(await cluster.client.deployments()).toMatchObject([{ affectedApps: ["/picky"] }]);
});
