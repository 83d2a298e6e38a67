import { once } from "node:events";
import { readFileSync } from "node:fs";
import { request } from "node:http";
import { join } from "node:path";
import type { Json } from "@drover/lib/framework/test/call-json";
import { createLogger } from "@drover/lib/log";
import { freePort } from "@drover/lib/test/port";
import { startZookeeper, type TestZookeeper } from "@drover/lib/test/zookeeper";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { type Chronos, startChronos } from "../../../services/chronos/chronos";
import { readSettings } from "../../../services/chronos/settings";
import { ChronosApi } from "../../../services/chronos/test/chronos-api";
import { differences, expectOnly, type Recorded } from "../recorded";
import { deliberate } from "./deliberate";
import recorded from "./recorded.json";

interface Step extends Recorded {
  /** Replaces `json`, and lists only the fields that differ from the defaults. */
  jobs?: Json;
  /** Compares only this job of a list. */
  only?: string;
}

let zookeeper: TestZookeeper;
let chronos: Chronos;
let api: ChronosApi;
beforeAll(async () => {
  zookeeper = await startZookeeper("chronos");
  const port = await freePort();
  const flags = {
    hostname: "127.0.0.1",
    http_port: port,
    zk_hosts: zookeeper.server,
    // Long enough that a loaded host does not expire the session.
    zk_timeout: 30_000,
    // Without a master no job runs, so the responses do not depend on timing.
    master: `zk://${zookeeper.server}/none`,
  };
  const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  chronos = await startChronos(readSettings(args, {}), createLogger("chronos", "silent"));
  api = new ChronosApi(`http://127.0.0.1:${port}`);
  await api.waitUntilReady();
}, 60_000);
afterAll(async () => {
  await chronos?.close();
  await zookeeper?.remove();
}, 30_000);
afterEach(async () => {
  for (const { name } of (await api.get("jobs")).body) {
    // `fetch` would normalize the job name "." out of the path.
    const sent = request(api.url, { method: "DELETE", path: `/v1/scheduler/job/${name}` }).end();
    (await once(sent, "response"))[0].resume();
  }
}, 60_000);

/** Upstream's fields for a job with only a name, a command and a schedule. */
const jobDefaults = {
  command: "true",
  shell: true,
  executor: "",
  executorFlags: "",
  taskInfoData: "",
  retries: 2,
  owner: "",
  ownerName: "",
  description: "",
  successCount: 0,
  errorCount: 0,
  lastSuccess: "",
  lastError: "",
  cpus: 0.1,
  disk: 256,
  mem: 128,
  disabled: false,
  softError: false,
  dataProcessingJobType: false,
  errorsSinceLastSuccess: 0,
  fetch: [],
  uris: [],
  environmentVariables: [],
  arguments: [],
  highPriority: false,
  runAsUser: "root",
  concurrent: false,
  maxCompletionTime: 0,
  constraints: [],
};
const schedule = { schedule: "R/2040-01-01T00:00:00.000Z/P1Y", scheduleTimeZone: "" };

function withDefaults(jobs: Json): Json {
  if (Array.isArray(jobs)) return jobs.map(withDefaults);
  return { ...jobDefaults, ...("parents" in jobs ? {} : schedule), ...jobs };
}

/** Upstream lists jobs, parents and graph lines in no particular order. */
function sorted(value: Json): Json {
  if (typeof value === "string") return value.split("\n").sort().join("\n");
  if (Array.isArray(value)) return [...value].map(inJob).sort((a, b) => String(a.name).localeCompare(String(b.name)));
  return value?.jobs ? { jobs: sorted(value.jobs) } : inJob(value);
}

function inJob(job: Json): Json {
  return Array.isArray(job?.parents) ? { ...job, parents: [...job.parents].sort() } : job;
}

it.each(Object.entries(recorded as Record<string, Step[]>))(
  "responses match upstream, except for documented differences: %s",
  async (folder, steps) => {
    const found: string[] = [];
    for (const { jobs, only, ...step } of steps) {
      const { method, path, headers = {}, body, json, text } = step;
      const { status, body: all } = await api.call(method, path, body, headers);
      const got = only ? all.filter(({ name }: Json) => name === only) : all;
      const expected = jobs ? withDefaults(jobs) : (json ?? text);
      // Upstream rejected the names with spaces, so its later lists do not have them.
      const { name } = (body ?? {}) as { name?: unknown };
      if (status === 204 && String(name).includes(" ")) await api.call("DELETE", `/v1/scheduler/job/${name}`);
      found.push(...differences({ ...step, json: sorted(expected) }, { status, body: sorted(got) }));
    }
    expectOnly(deliberate, folder, found);
  },
  120_000,
);

it("the documentation lists every difference", () => {
  const text = readFileSync(join(__dirname, "../../../docs/chronos.md"), "utf8");
  expect(deliberate.filter(({ why }) => !text.includes(why))).toEqual([]);
});
