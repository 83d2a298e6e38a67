import { createLogger } from "@drover/lib/log";
import { configVersion } from "@drover/lib/marathon/model/app-change";
import type { Instance } from "@drover/lib/marathon/model/instance";
import { emptyRoot, withSpec } from "@drover/lib/marathon/model/root";
import { appOf } from "@drover/lib/marathon/test/sample-app";
import type { MarathonEvent } from "@drover/lib/marathon/types";
import type { TaskState, TaskStatus } from "@drover/lib/mesos/types";
import { expect, it } from "vitest";
import { RunningDeployment } from "../deployments/running-deployment";
import { EventBus } from "../events/event-bus";
import { HealthMonitor } from "../health/health-monitor";
import { ReadinessMonitor } from "../health/readiness-monitor";
import { Definitions } from "./definitions";
import { DesiredState } from "./desired-state";
import { InstanceRegistry } from "./instance-registry";
import { InstanceTracker } from "./instance-tracker";
import { KillService } from "./kill-service";
import { LaunchQueue } from "./launch-queue";
import type { Leader } from "./leader";
import { ReleaseList } from "./release-list";

const app = appOf({ id: "/prod/db", unreachableStrategy: "disabled" });
const taskId = "prod_db.instance-1._app.2";
const resident: Instance = {
  ...{ id: "prod_db.instance-1", taskId, appId: app.id, version: app.version, configVersion: configVersion(app) },
  ...{ role: "db", agentId: "s1", host: "node1", attributes: [], hostPorts: [], ipAddresses: [] },
  ...{ state: "TASK_RUNNING", isConfirmed: true, goal: "run", stagedAt: app.version, startedAt: app.version },
  volumes: [{ containerPath: "data", persistenceId: "prod_db#data#1", uuid: "1" }],
};

/** A tracker with one resident task. ZooKeeper and Mesos are mocks. */
function trackerOf() {
  const log = createLogger("marathon", "silent");
  const [instances, definitions, events] = [new InstanceRegistry(), new Definitions(), new EventBus()];
  const killed: string[] = [];
  const published: MarathonEvent[] = [];
  events.subscribe((event) => published.push(event));
  const kill = async (id: string) => void killed.push(id);
  const ignored = async () => {};
  const store = { saveInstance: ignored, removeInstance: ignored, saveFailure: ignored, saveRelease: ignored };
  const releases = new ReleaseList({ instances, store } as unknown as Leader);
  const context = {
    ...{ instances, definitions, releases, events, log },
    state: new DesiredState(withSpec(emptyRoot(app.version), app)),
    queue: new LaunchQueue(),
    killer: new KillService(kill, { chunkSize: 10, retryMs: 1_000 }, log),
    health: new HealthMonitor({ onFailed() {}, onChanged() {}, onFailureLimit() {} }),
    readiness: new ReadinessMonitor(() => {}),
    store,
    canaries: { targetOf() {} },
    proxies: { afterRelease: (_: Instance, done: () => void) => done() },
    volumeLocks: { noteStray() {} },
    controller: { advanceSoon() {} },
    interest: { refresh() {} },
  };
  const tracker = new InstanceTracker(context as unknown as Leader);
  definitions.add(app);
  tracker.restore([resident], []);
  const update = (state: TaskState, task = taskId, more: Partial<TaskStatus> = {}) =>
    tracker.update({ task_id: { value: task }, agent_id: { value: "s1" }, state, ...more });
  const current = () => instances.get(resident.id);
  return { tracker, update, current, releases, killed, published, context };
}

it("wiping an unreachable task releases its volumes", async () => {
  const { tracker, update, current, releases } = trackerOf();
  await update("TASK_UNREACHABLE");
  await tracker.stop(current() ?? resident, true);
  expect([current(), releases.pending()]).toEqual([undefined, [resident.id]]);
});

it("a stopping task is expunged when its agent becomes unreachable, and killed if it returns", async () => {
  const { tracker, update, current, killed } = trackerOf();
  await tracker.stop(resident);
  await update("TASK_UNREACHABLE");
  expect(current()).toMatchObject({ state: "RESERVED", goal: "run" });
  killed.length = 0;
  await update("TASK_RUNNING");
  expect([current()?.state, killed]).toEqual(["RESERVED", [taskId]]);
});

it("TASK_KILLING is published to proxies before the kill is sent, also with wipe", async () => {
  const { tracker, current, killed, published, context } = trackerOf();
  await tracker.retire({ ...resident, hostPorts: [31_000] }, true);
  expect([published.at(-1)?.taskStatus, current()?.wipe, killed]).toEqual(["TASK_KILLING", true, []]);
  context.killer.send(Date.now() + 1_000);
  expect(killed).toEqual([taskId]);
});

it("a task on a draining agent can be replaced before it exits", async () => {
  const { update, current } = trackerOf();
  await update("TASK_KILLING", taskId, { reason: "REASON_AGENT_DRAINING" });
  expect(current()).toMatchObject({ state: "TASK_KILLING", goal: "stop" });
});

it("the termination event of an unknown task names its app", async () => {
  const { update, published } = trackerOf();
  await update("TASK_FAILED", "prod_web.v2.instance-7._app.1");
  expect(published.at(-1)).toMatchObject({
    ...{ eventType: "unknown_instance_terminated_event", condition: "Failed" },
    ...{ instanceId: "prod_web.v2.instance-7", runSpecId: "/prod/web.v2" },
  });
});

it("a task that ran and failed counts as deployed, and its instance is reused", async () => {
  const stateless = { ...resident, id: "prod_db.instance-2", taskId: "prod_db.instance-2._app.1" };
  const { volumes: _volumes, startedAt: _startedAt, ...staging } = { ...stateless, state: "TASK_STAGING" as const };
  const { tracker, update, context } = trackerOf();
  const deployment = new RunningDeployment(
    { id: "d", version: app.version, changes: [{ id: app.id, to: app }] },
    context.state.root,
  );
  context.state.deployments.set(deployment.id, deployment);
  await tracker.launch(staging);
  await update("TASK_RUNNING", staging.taskId);
  await update("TASK_FAILED", staging.taskId);
  expect(deployment.countFailed(app.id, new Set())).toBe(1);
  expect(context.queue.reusableInstanceOf(app)?.id).toBe(staging.id);
  const old = { ...staging, id: "prod_db.instance-3", taskId: "prod_db.instance-3._app.1", configVersion: "before" };
  await tracker.launch(old);
  await update("TASK_RUNNING", old.taskId);
  await update("TASK_FAILED", old.taskId);
  expect(deployment.countFailed(app.id, new Set())).toBe(1);
});

it.each([
  ["TASK_STARTING", undefined, "at once"],
  ["TASK_STARTING", resident.volumes, "once stored"],
  ["TASK_RUNNING", undefined, "once stored"],
] as const)("%s with the volumes %j can be acknowledged %s", async (state, volumes, expected) => {
  const { update, context } = trackerOf();
  context.instances.put({ ...resident, state: "TASK_STAGING", startedAt: undefined, volumes });
  const writes = [];
  Object.assign(context, { watch() {} });
  context.store.saveInstance = (...args) => new Promise(() => writes.push(args));
  const pending = new Promise((resolve) => setImmediate(resolve, "once stored"));
  expect(await Promise.race([update(state).then(() => "at once"), pending])).toBe(expected);
  expect(writes).toMatchObject([[{ state }]]);
});
