import { afterAll, afterEach, beforeAll, describe } from "vitest";
import type { MarathonApi } from "./api";
import { appCalls } from "./apps";
import { definitions } from "./definitions";
import { deploymentCalls } from "./deployments";
import { errors } from "./errors";
import { eventStream } from "./events";
import { groupCalls } from "./groups";
import { podCalls } from "./pods";
import { queueCalls } from "./queue";
import { systemCalls } from "./system";
import { startTarget, type Target } from "./target";
import { taskCalls } from "./tasks";
import { persistentVolumes } from "./volumes";

/** All suites share one Marathon. Set `MARATHON_URL` to test an existing one. */
describe("Marathon's API", () => {
  let target: Target;
  beforeAll(async () => {
    target = await startTarget({
      MARATHON_ENABLE_FEATURES: "external_volumes,task_killing",
      MARATHON_MESOS_ROLE: "conformance",
      MARATHON_MESOS_AUTHENTICATION_PRINCIPAL: "marathon",
    });
    await target.api.clear();
  }, 90_000);
  afterAll(() => target?.remove(), 60_000);
  afterEach(({ task }) => {
    if (task.result?.state === "fail") process.stdout.write(target.logs());
  });

  const api = (): MarathonApi => target.api;
  describe("system routes", () => systemCalls(api));
  describe("/v2/apps: normalization", () => definitions(api));
  // These suites mostly wait for tasks to drain, and each reads only its own apps.
  const workloads = {
    "/v2/apps": appCalls,
    "/v2/tasks": taskCalls,
    "/v2/pods": podCalls,
    "persistent volumes": persistentVolumes,
  };
  for (const [name, suite] of Object.entries(workloads)) {
    describe.concurrent(name, () => describe("in order", { concurrent: false }, () => suite(api)));
  }
  describe("/v2/groups", () => groupCalls(api));
  describe("/v2/deployments", () => deploymentCalls(api));
  describe("/v2/queue", () => queueCalls(api));
  describe("/v2/events", () => eventStream(api));
  describe("errors", () => errors(api));
});
