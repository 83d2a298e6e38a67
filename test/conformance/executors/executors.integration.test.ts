import { createMasterDetector, type MasterDetector } from "@drover/lib/mesos/master-detector";
import type { Offer, Resource, TaskInfo, TaskStatus } from "@drover/lib/mesos/types";
import { TestMesos } from "@drover/lib/test/mesos";
import { TestFramework } from "@drover/lib/test/test-framework";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { recorded } from "./recorded";

const WAIT_TIMEOUT_MS = 30_000;
const TIMEOUT_MS = 60_000;

let mesos: TestMesos | undefined;
let detector: MasterDetector;
let framework: TestFramework;
const taken = new Set<string>();

beforeAll(async () => {
  const given = process.env.MESOS_URL;
  if (given === undefined) mesos = await TestMesos.start("executors-conformance");
  detector = createMasterDetector(mesos?.zk ?? new URL(given ?? "").host);
  const capabilities = ["PARTITION_AWARE", "TASK_KILLING_STATE"].map((type) => ({ type }));
  framework = new TestFramework(detector, { name: "conformance", capabilities });
  const offer = await freshOffer();
  await framework.launch(offer, ...Object.entries(recorded).map(([name, { task }]) => taskInfo(name, offer, task)));
}, TIMEOUT_MS);

afterEach(({ task }) => {
  if (task.result?.state === "fail") process.stdout.write(mesos?.logs() ?? "");
});

afterAll(async () => {
  await framework?.driver.teardown();
  await detector?.close();
  await mesos?.remove();
}, TIMEOUT_MS);

it.for(Object.entries(recorded))(
  "updates match upstream for %s",
  { timeout: TIMEOUT_MS },
  async ([name, recording]) => {
    if (recording.isKilled) {
      await framework.status(idOf(name), "TASK_RUNNING", 0, WAIT_TIMEOUT_MS);
      await framework.driver.kill(idOf(name));
    }
    await waitFor(name, () => updatesOf(idOf(name)).length >= recording.updates.length, WAIT_TIMEOUT_MS);
    expect(updatesOf(idOf(name)).map(comparable)).toEqual(recording.updates.map(comparable));
  },
);

it("killing one task of a pod kills the other, and the executor exits 0", {
  timeout: TIMEOUT_MS,
}, async () => {
  const offer = await freshOffer();
  const command = { value: "sleep 1000" };
  const tasks = ["one", "other"].map((name) => taskInfo(name, offer, { command }));
  const executor_id = { value: "pod" };
  const executor = {
    type: "DEFAULT" as const,
    executor_id,
    framework_id: offer.framework_id,
    resources: resources(32),
  };
  const launch_group = { executor, task_group: { tasks } };
  await framework.driver.accept([offer.id], [{ type: "LAUNCH_GROUP", launch_group }], { refuse_seconds: 0 });
  for (const { task_id } of tasks) await framework.status(task_id.value, "TASK_RUNNING", 0, WAIT_TIMEOUT_MS);
  await framework.driver.kill("one");
  const isExecutor = ({ failure }: { failure: { executor_id?: { value: string } } }) =>
    failure.executor_id?.value === executor_id.value;
  const { failure } = await framework.event("FAILURE", isExecutor, 0, WAIT_TIMEOUT_MS);
  expect(failure.status).toBe(0);
  const states = ["TASK_STARTING", "TASK_RUNNING", "TASK_KILLING", "TASK_KILLED"];
  for (const { task_id } of tasks) expect(updatesOf(task_id.value).map(({ state }) => state)).toEqual(states);
});

function idOf(name: string): string {
  return name.replaceAll(" ", "-");
}

/** An unused offer with enough resources for all tasks. */
async function freshOffer(): Promise<Offer> {
  const cpus = ({ resources }: Offer) => resources.find(({ name }) => name === "cpus")?.scalar?.value ?? 0;
  const offer = await framework.offer((each) => !taken.has(each.id.value) && cpus(each) >= 2);
  taken.add(offer.id.value);
  return offer;
}

function resources(diskMb: number): Resource[] {
  return Object.entries({ cpus: 0.1, mem: 32, disk: diskMb }).map(([name, value]) => ({
    ...{ name, type: "SCALAR", scalar: { value } },
  }));
}

function taskInfo(name: string, offer: Offer, rest: Partial<TaskInfo>): TaskInfo {
  const id = idOf(name);
  return { name: id, task_id: { value: id }, agent_id: offer.agent_id, resources: resources(1), ...rest };
}

/** A task's updates from its executor, without duplicates. */
function updatesOf(taskId: string): TaskStatus[] {
  const all = framework.events.flatMap((event) => (event.type === "UPDATE" ? [event.update.status] : []));
  const own = all.filter(({ task_id, source }) => task_id.value === taskId && source === "SOURCE_EXECUTOR");
  return own.filter(({ uuid }, index) => own.findIndex((other) => other.uuid === uuid) === index);
}

function comparable({ state, reason, message, healthy, check_status }: Partial<TaskStatus>) {
  return { state, reason, message, healthy, check_status };
}
