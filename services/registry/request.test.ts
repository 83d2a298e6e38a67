import { json } from "@drover/lib/http/reply";
import { Router } from "@drover/lib/http/router";
import { listen } from "@drover/lib/http/server";
import { expect, it, onTestFinished } from "vitest";
import { type CleanUpRequest, cleanUpPath } from "./clean-up";
import { referencesIn, requestCleanUp } from "./request";

const image = (name: string) => `docker.marathon.mesos:5000/${name}`;

it("finds digests and tags in any field", () => {
  const digest = `sha256:${"a".repeat(64)}`;
  const definition = {
    image: image(`web@${digest}`),
    cmd: `docker run ${image("team/tool:1.2")} && x`,
    other: "nginx:1",
  };
  expect(referencesIn(definition)).toEqual([digest, "web:latest", "team/tool:1.2"]);
});

/** One server for Marathon, Chronos and the registry. */
async function cluster(failingPath?: string) {
  const received: CleanUpRequest[] = [];
  const answers: Record<string, unknown> = {
    "/v2/apps": { apps: [{ id: "/web" }] },
    "/v2/apps/docker": { app: { id: "/docker" } },
    "/v2/apps/web/versions": { versions: ["pruned", "1"] },
    "/v2/apps/web/versions/1": image("app:old"),
    "/v2/pods": [{ id: "/pod" }],
    "/v2/pods/pod::versions": ["1"],
    "/v2/pods/pod::versions/1": image("pod:old"),
    "/v2/groups/versions": ["1"],
    "/v2/groups/versions/1": image("deleted:old"),
    "/v2/groups": image("app:new"),
    "/v1/scheduler/jobs": [image("job:new")],
  };
  const router = new Router()
    .on("POST", cleanUpPath, async (context) => json(received.push((await context.json()) as CleanUpRequest)))
    .on("GET", "/*rest", ({ path }) =>
      json(answers[path] ?? {}, path === failingPath ? 500 : path in answers ? 200 : 404),
    );
  const server = await listen(router.handle, 0, "127.0.0.1");
  onTestFinished(() => server.close(0));
  const tasks = { tasks: [{ host: "127.0.0.1", ports: [server.port] }] };
  Object.assign(answers, { "/v2/apps/docker/tasks": tasks, "/v2/apps/chronos/tasks": tasks });
  const run = () =>
    requestCleanUp({
      retention: { days: 30 },
      marathonUrls: [`http://127.0.0.1:${server.port}`],
      writer: { user: "admin", password: "secret" },
      serviceImages: [image("service:own")],
    });
  return { run, received };
}

it("protects services, jobs, and every stored version of apps and pods", async () => {
  const { run, received } = await cluster();
  await run();
  expect(received).toEqual([
    { retention: { days: 30 }, references: ["service:own", "app:old", "pod:old", "deleted:old", "app:new", "job:new"] },
  ]);
});

it.each(["/v2/apps/web/versions/1", "/v2/pods", "/v1/scheduler/jobs"])("deletes nothing if %s fails", async (path) => {
  const { run, received } = await cluster(path);
  await expect(run()).rejects.toThrow("the registry was not cleaned up");
  expect(received).toEqual([]);
});
