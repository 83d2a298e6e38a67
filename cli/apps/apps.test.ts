import { appAddress } from "@drover/lib/marathon/app-address";
import { whyUnhealthy } from "@drover/lib/marathon/app-health";
import { shortMessage } from "@drover/lib/marathon/why-waiting";
import { describe, expect, it } from "vitest";
import { anApp, aQueueEntry } from "../test/app";

describe("why an app is unhealthy", () => {
  const oneLess = { tasksRunning: 1, tasksHealthy: 1, deployments: [{ id: "d" }] };

  it("is empty while all instances are healthy or starting", () => {
    expect(whyUnhealthy(anApp(), [])).toBeUndefined();
    expect(whyUnhealthy(anApp(oneLess), [])).toBeUndefined();
  });

  it("names the constraint and the resources that no slave has", () => {
    const app = anApp({ ...oneLess, cpus: 64, constraints: [["machine", "LIKE", "slave-9"]] });
    expect(whyUnhealthy(app, [aQueueEntry(["UnfulfilledConstraint", "InsufficientCpus"])])).toEqual({
      text: "1 of 2 healthy: no slave meets its constraints (machine LIKE slave-9), or has 64 cpus free",
      since: "2026-01-01T00:01:00.000Z",
    });
  });

  it("names the last failure of this configuration during backoff", () => {
    const { version } = anApp();
    const lastTaskFailure = { message: "Container exited with status 1", host: "10.0.0.20", version } as never;
    const state = "1 of 2 healthy: the next try is in 7 s";
    expect(whyUnhealthy(anApp({ ...oneLess, lastTaskFailure }), [aQueueEntry([], 7)])?.text).toBe(
      `${state}, a task failed on 10.0.0.20: Container exited with status 1`,
    );
    const changed = anApp({ ...oneLess, lastTaskFailure, version: "2026-02-02T00:00:00.000Z" });
    expect(whyUnhealthy(changed, [aQueueEntry([], 7)])?.text).toBe(state);
  });

  it("names what blocks a new version while the old one runs", () => {
    const deploying = anApp({ deployments: [{ id: "d" }], cpus: 64 });
    expect(whyUnhealthy(deploying, [aQueueEntry(["InsufficientCpus"])])?.text).toBe(
      "the new version waits: no slave has 64 cpus free",
    );
    const { version } = deploying;
    const lastTaskFailure = { message: "Container exited with status 1", host: "10.0.0.20", version } as never;
    expect(whyUnhealthy({ ...deploying, lastTaskFailure }, [])?.text).toBe(
      "the new version waits: a task failed on 10.0.0.20: Container exited with status 1",
    );
  });

  it("names a failing health check, and a missing task that is not queued", () => {
    expect(whyUnhealthy(anApp({ tasksHealthy: 1, tasksUnhealthy: 1 }), [])?.text).toBe(
      "1 of 2 healthy: 1 of its tasks fail their health check",
    );
    expect(whyUnhealthy(anApp({ tasksRunning: 1, healthChecks: [] }), [])?.text).toBe("1 of 2 running");
  });
});

it("a long message with line breaks becomes one line that keeps its end", () => {
  const text = shortMessage(`pull failed:\n${"x".repeat(300)}\nmanifest unknown`);
  expect(text).toMatch(/^pull failed: x+ … x+ manifest unknown$/);
  expect(text).toHaveLength(200);
});

it.each([
  ["https://web.test:8443", {}],
  ["https://web.prod.test:8443", { id: "/prod/web" }],
  ["port 10000 of every slave", { labels: { HAPROXY_0_MODE: "tcp" } }],
  ["port 10000 of every slave", { labels: { HAPROXY_GROUP: "internal" } }],
  [undefined, { container: undefined }],
])("an app's address is %s", (address, changes) => {
  expect(appAddress(anApp(changes), "https://test:8443")).toBe(address);
});
