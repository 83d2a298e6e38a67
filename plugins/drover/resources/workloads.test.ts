import { withChronos } from "@drover/lib/remote/chronos";
import { withMarathon } from "@drover/lib/remote/marathon";
import { expect, it, vi } from "vitest";
import { anApp } from "../../../cli/test/app";
import { type Answers, mockCluster } from "../../../cli/test/cluster";
import type { Definition } from "../../../operations/workloads/definition";
import { chronosJob } from "./chronos-job";
import { marathonApp, marathonGroup } from "./marathon-workload";

vi.mock("@drover/lib/remote/marathon");
vi.mock("@drover/lib/remote/chronos");
vi.mock("../../../operations/workloads/await-app", () => ({ awaitServices: async () => [] }));

const quiet = () => {};
const done = [{ body: {} }];
const app = (id: string) => ({ id, cmd: "sleep 1000" });
const declared = (definition: Definition) => ({
  core: [],
  definition,
  secrets: {},
  timeoutSeconds: 5,
  rollBack: false,
});
const web = { "GET /v2/apps/web": [{ body: { app: anApp() } }], "PUT /v2/apps/web": done };

/** @returns a function that lists the URLs requested with a method */
async function marathonThat(answers: Answers): Promise<(method: string) => unknown[]> {
  const { cluster, asked } = await mockCluster(answers);
  vi.mocked(withMarathon).mockImplementation((_core, work) => work(cluster));
  return (method) => asked.filter((line) => line.startsWith(method)).map((line) => line.split(" ")[1]);
}

it("replaces an app as a whole, so that an omitted field is removed", async () => {
  const asked = await marathonThat(web);
  await marathonApp.create(declared(app("web")), quiet);
  expect(asked("PUT")).toEqual([expect.stringContaining("partialUpdate=false")]);
});

it("deletes the old app when the id changes, but not when only its spelling does", async () => {
  const asked = await marathonThat({ ...web, "PUT /v2/apps/site": done, "DELETE /v2/apps/web": done });
  await marathonApp.update(declared(app("web")), declared({ ...app("/web"), mem: 64 }), quiet);
  expect(asked("DELETE")).toEqual([]);
  await marathonApp.update(declared(app("web")), declared(app("site")), quiet);
  expect(asked("DELETE")).toEqual(["/v2/apps/web?force=true"]);
});

it("deletes only the old apps of a group that moves into its own subgroup", async () => {
  const asked = await marathonThat({ "GET /v2/groups/shop": done, "PUT /v2/groups/shop/eu": done });
  const group = (id: string) => declared({ id, apps: [app("web")] });
  await marathonGroup.update(group("shop"), group("shop/eu"), quiet);
  expect(asked("DELETE")).toEqual(["/v2/apps/shop/web?force=true"]);
});

it("an app counts as removed only when it is gone", async () => {
  await marathonThat({ ...web, "DELETE /v2/apps/web": [{ status: 500, body: { message: "no quorum" } }] });
  await expect(marathonApp.remove?.(declared(app("web")), quiet)).rejects.toThrow(/web was not removed.*no quorum/);
  await marathonApp.remove?.(declared(app("gone")), quiet);
});

it("records new core machines without redeploying the app", async () => {
  const asked = await marathonThat(web);
  const on = (hostKeyAlias: string) => ({ ...declared(app("web")), core: [{ hostKeyAlias } as never] });
  expect(["old", "new"].map((machine) => marathonApp.changed(on("old"), on(machine)))).toEqual([false, true]);
  await marathonApp.update(on("old"), on("new"), quiet);
  expect(asked("PUT")).toEqual([]);
});

const definition = { name: "backup", command: "date", schedule: "R/2030-01-01T00:00:00Z/PT1H" };
const job = { core: [], placement: "core" as const, secrets: {}, definition };

function chronosAnswers(status: number, body: string): void {
  vi.mocked(withChronos).mockImplementation((_core, _placement, work) => work(async () => ({ status, body }) as never));
}

it("a job counts as removed only when it is gone", async () => {
  chronosAnswers(503, "no leader");
  await expect(chronosJob.remove?.(job, quiet)).rejects.toThrow(/backup was not removed.*no leader/);
  chronosAnswers(400, "JobSchedule 'backup' not found");
  await chronosJob.remove?.(job, quiet);
});

it("a job drifts when it is changed, but not when it runs", async () => {
  const ran = { ...definition, environmentVariables: [], successCount: 3, schedule: "R/2030-01-01T03:00:00Z/PT1H" };
  chronosAnswers(200, JSON.stringify(ran));
  expect(await chronosJob.read?.(job)).toEqual(job);
  chronosAnswers(200, JSON.stringify({ ...ran, command: "echo not found" }));
  expect((await chronosJob.read?.(job))?.definition).toEqual({ ...definition, command: "echo not found" });
});

it("a job drifts when its cron expression changes", async () => {
  const nightly = { ...job, definition: { ...definition, schedule: "0 3 * * *" } };
  chronosAnswers(200, JSON.stringify({ ...nightly.definition, environmentVariables: [] }));
  expect(await chronosJob.read?.(nightly)).toEqual(nightly);
  chronosAnswers(200, JSON.stringify({ ...definition, environmentVariables: [], schedule: "0 4 * * *" }));
  expect((await chronosJob.read?.(nightly))?.definition.schedule).toBe("0 4 * * *");
});

it("a job stored with an unknown time zone can be refreshed", async () => {
  const stored = { ...job, definition: { ...definition, scheduleTimeZone: "CEST" } };
  chronosAnswers(200, JSON.stringify({ ...stored.definition, environmentVariables: [] }));
  expect(await chronosJob.read?.(stored)).toEqual(stored);
});

it.each([[[]], [null]])("a job whose parents are %j runs on its schedule, as with drover deploy", async (parents) => {
  const scheduled = { ...job, definition: { ...definition, parents, scheduleTimeZone: "Europe/Berlin" } };
  const body = JSON.stringify({ ...definition, scheduleTimeZone: "Europe/Berlin", environmentVariables: [] });
  const ask = vi.fn(async () => ({ status: 200, body }));
  vi.mocked(withChronos).mockImplementation((_core, _placement, work) => work(ask as never));

  expect(chronosJob.check?.(scheduled, scheduled)).toEqual([]);
  await chronosJob.create(scheduled, quiet);
  expect(ask).toHaveBeenCalledExactlyOnceWith("POST", "/v1/scheduler/iso8601", expect.anything());
  expect(await chronosJob.read?.(scheduled)).toEqual(scheduled);
});
