import { jobSchema } from "@drover/lib/chronos/job-schema";
import { appSchema } from "@drover/lib/marathon/model/app-schema";
import { groupSchema } from "@drover/lib/marathon/model/group-request";
import { podSchema } from "@drover/lib/marathon/model/pod-schema";
import { almostValid, mutated } from "@drover/lib/test/schema-arbitrary";
import * as z from "zod";
import { mostly } from "./fuzz";

// Request bodies. They share a few names, so that later requests hit objects that earlier ones created.

/** Mostly mutated examples, sometimes values generated from the schema alone. */
export const bodies = (schema: z.ZodType, ...examples: unknown[]) =>
  mostly(mutated(schema, ...examples), 15, almostValid(schema, 3));

const plain = {
  id: "/a",
  cmd: "true",
  instances: 0,
  env: { a: "b" },
  labels: { a: "b" },
  portDefinitions: [{ port: 0 }],
};
const web = {
  id: "/g/b",
  container: { type: "DOCKER", docker: { image: "web:1" }, portMappings: [{ containerPort: 80, name: "http" }] },
  networks: [{ mode: "container/bridge" }],
  healthChecks: [{ protocol: "HTTP", path: "/" }],
  readinessChecks: [{ portName: "http" }],
  constraints: [["rack", "LIKE", "r[12]"]],
  fetch: [{ uri: "http://a/b.tgz" }],
  dependencies: ["/a"],
};
const volumes = [{ containerPath: "data", mode: "RW", persistent: { size: 10 } }];
const resident = { id: "/c", cmd: "true", container: { type: "MESOS", volumes } };

export const apps = bodies(appSchema, plain, web, resident);
export const appLists = bodies(z.array(appSchema), [plain, web]);
export const groups = bodies(
  groupSchema,
  { id: "/g", apps: [web] },
  { groups: [{ id: "h", apps: [{ ...plain, id: "d" }] }] },
  { scaleBy: 2 },
);
export const pods = bodies(podSchema, {
  id: "/p",
  volumes: [{ name: "v" }],
  scaling: { kind: "fixed", instances: 0 },
  containers: [
    {
      name: "one",
      resources: { cpus: 0.1, mem: 32 },
      exec: { command: { shell: "true" } },
      endpoints: [{ name: "http", hostPort: 0 }],
      healthCheck: { http: { endpoint: "http", path: "/" } },
      volumeMounts: [{ name: "v", mountPath: "v" }],
    },
  ],
});

const job = jobSchema({ cpus: 1, mem: 1, disk: 1, user: "root" });
const inContainer = {
  container: { image: "web:1", volumes: [{ containerPath: "/a" }] },
  constraints: [["rack", "LIKE", "r[12]"]],
  environmentVariables: [{ name: "A", value: "b" }],
};
export const scheduledJobs = bodies(
  job,
  { name: "a", command: "true", schedule: "R/2020-01-01T00:00:00Z/PT1H", dataProcessingJobType: true },
  { name: "b", schedule: "R5/2090-01-31T00:00:00/P1M", scheduleTimeZone: "Europe/Berlin", ...inContainer },
);
export const dependentJobs = bodies(
  job,
  { name: "c", command: "true", parents: ["a"] },
  { name: "b", command: "true", parents: ["c", "a"] },
);
