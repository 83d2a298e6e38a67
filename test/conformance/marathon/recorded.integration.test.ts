import { readFileSync } from "node:fs";
import { join } from "node:path";
import { callJson, type Json } from "@drover/lib/framework/test/call-json";
import { EventStream } from "@drover/lib/marathon/event-stream";
import type { MarathonEvent } from "@drover/lib/marathon/types";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { webServer } from "../../../services/marathon/test/test-cluster";
import { differences, expectOnly, type Recorded } from "../recorded";
import type { MarathonApi } from "./api";
import { deliberate } from "./deliberate";
import recorded from "./recorded.json";
import recordedEvents from "./recorded-events.json";
import { startTarget, type Target } from "./target";

const isExternal = process.env.MARATHON_URL !== undefined;

/** The recordings name a tiny web server that is not installed here. */
const withServer = (text: string) => text.replaceAll("exec www $PORT0", JSON.stringify(webServer).slice(1, -1));
const withoutServer = (text: string) => text.replaceAll(JSON.stringify(webServer).slice(1, -1), "exec www $PORT0");

interface Step extends Recorded {
  /** Send the request without waiting for deployments to finish. */
  isUnderWay?: true;
  /** First wait until all tasks of this app are running, since no deployment covers a replacement task. */
  afterStartOf?: string;
  /** The step with the same `json`. */
  sameAs?: string;
}

/** Maps upstream's generated ids and versions to those of the Marathon under test. */
class Translation {
  private readonly known = new Map<string, string>();

  /** Later requests refer to these versions and ids. */
  learn(upstream: Json, actual: Json): void {
    if (typeof upstream?.version === "string" && typeof actual?.version === "string") {
      this.known.set(upstream.version, actual.version);
    }
    this.learnIds(upstream, actual);
  }

  private learnIds(upstream: Json, actual: Json): void {
    if (isJson(upstream) && isJson(actual)) {
      for (const [key, value] of Object.entries(upstream)) this.learnIds(value, actual[key]);
    } else if (typeof upstream === "string" && typeof actual === "string") {
      const [[id], [ownId]] = [upstream.match(idPattern) ?? [], actual.match(idPattern) ?? []];
      if (id !== undefined && ownId !== undefined && !this.known.has(id)) this.known.set(id, ownId);
    }
  }

  translate(text: string): string {
    const translated = (each: string) => this.known.get(each) ?? each;
    return text.replace(versionPattern, translated).replace(idPattern, translated);
  }
}

const versionPattern = /\d{4}-\d\d-\d\dT[\d:.]+Z/g;
const idPattern = /[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;

/** Replays a recording in order. @returns every field in which the responses differ */
async function replay(marathon: MarathonApi, steps: readonly Step[]): Promise<string[]> {
  const found: string[] = [];
  const translation = new Translation();
  for (const step of steps) {
    const { method, path, headers = {}, body, afterStartOf } = step;
    const json = step.sameAs ? steps.find(({ name }) => name === step.sameAs)?.json : step.json;
    if (!step.isUnderWay) await marathon.waitForDeployments();
    if (afterStartOf) await waitFor("the next task", () => allRun(marathon, afterStartOf));
    if (path === "/v2/deployments")
      await waitFor("the recorded step", () => hasReachedStep(marathon, (json as Json)?.[0]?.currentStep));
    const sent = typeof body === "string" ? body : body && translation.translate(withServer(JSON.stringify(body)));
    const url = marathon.url + translation.translate(path);
    const all = { Accept: "application/json", ...marathon.authorization, ...headers };
    const response = await callJson(method, url, sent, all);
    const got = isJson(response.body) ? JSON.parse(withoutServer(JSON.stringify(response.body))) : response.body;
    translation.learn(json, got);
    found.push(...differences({ ...step, json }, { status: response.status, body: got }));
  }
  return found;
}

/** A step with nothing to wait for finishes shortly after the response that starts its deployment. */
async function hasReachedStep(marathon: MarathonApi, step = 0): Promise<boolean> {
  return (await marathon.get("/v2/deployments")).body.every(({ currentStep }: Json) => currentStep >= step);
}

async function allRun(marathon: MarathonApi, app: string): Promise<boolean> {
  const { tasks } = (await marathon.get(`/v2/apps${app}/tasks`)).body;
  return tasks.length > 0 && tasks.every(({ state }: Json) => state === "TASK_RUNNING");
}

function isJson(body: unknown): boolean {
  return typeof body === "object" && body !== null;
}

async function compareEvents(marathon: MarathonApi): Promise<void> {
  const events: MarathonEvent[] = [];
  let isOpen = false;
  const stream = new EventStream(
    { urls: [marathon.url], ...(marathon.credentials ? { credentials: marathon.credentials } : {}) },
    {
      onConnected: () => {
        isOpen = true;
      },
      onEvent: (event) => events.push(event),
      onDisconnected: () => {},
    },
  );
  await waitFor("the stream", () => isOpen);
  const received = (type: string) => events.some(({ eventType }) => eventType === type);
  const healthChecks = [{ protocol: "HTTP", portIndex: 0, gracePeriodSeconds: 5, intervalSeconds: 1 }];
  const app = { id: "/ev/a", cmd: webServer, cpus: 0.05, mem: 16, instances: 2, healthChecks };
  await marathon.call("POST", "/v2/apps", app);
  await waitFor("a healthy app", () => received("deployment_success"));
  await marathon.call("DELETE", "/v2/apps/ev/a");
  await waitFor("the app to terminate", () => received("app_terminated_event"));
  stream.close();
  const found = (recordedEvents as Json[]).flatMap((upstream) => {
    const { eventType, condition, taskStatus } = upstream;
    const own = events.find(
      (each) => each.eventType === eventType && each.condition === condition && each.taskStatus === taskStatus,
    );
    const body = JSON.parse(withoutServer(JSON.stringify(own ?? null)));
    return differences(
      { name: eventType, method: "GET", path: "", status: 200, json: upstream },
      { status: 200, body },
    );
  });
  expectOnly(deliberate, "events", found, isExternal);
}

const folders = Object.entries(recorded as Record<string, Step[]>);

/** A replay needs a Marathon to itself, and mostly waits for tasks to drain. */
const marathons = isExternal ? [1] : [1, 2];

describe.concurrent.each(marathons)("Marathon %i", (number) => {
  describe("in order", { concurrent: false }, () => {
    let target: Target;
    let marathon: MarathonApi;
    beforeAll(async () => {
      target = await startTarget({ MARATHON_MESOS_AUTHENTICATION_PRINCIPAL: "marathon" });
      marathon = target.api;
      const { apps } = (await marathon.get("/v2/apps")).body;
      // The recorded requests modify the root group.
      if (apps.length > 0)
        throw new Error(`${marathon.url} has apps, which this suite would delete: use an empty Marathon`);
    }, 180_000);
    afterAll(() => target?.remove(), 60_000);
    afterEach(async ({ task }) => {
      if (task.result?.state === "fail") process.stdout.write(target.logs());
      await marathon.call("PUT", "/v2/groups?force=true", { id: "/", apps: [], groups: [] });
      await marathon.waitForDeployments();
    }, 60_000);

    const own = folders.filter((_, index) => index % marathons.length === number - 1);
    it.each(own)(
      "responses match upstream, except for documented differences: %s",
      async (folder, steps) => expectOnly(deliberate, folder, await replay(marathon, steps), isExternal),
      240_000,
    );

    if (number === 1) {
      it("events have upstream's fields throughout an app's lifecycle", () => compareEvents(marathon), 60_000);
    }
  });
});

it("the documentation lists every difference", () => {
  const text = readFileSync(join(__dirname, "../../../docs/marathon.md"), "utf8");
  expect(deliberate.filter(({ why }) => !text.includes(why))).toEqual([]);
});
