import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { accessHeader } from "@drover/lib/access";
import { auditFolder, authApiSocket, proofHeader } from "@drover/lib/auth-api";
import { basicHeader } from "@drover/lib/credentials";
import { callJson } from "@drover/lib/framework/test/call-json";
import { docker } from "@drover/lib/test/image";
import fc from "fast-check";
import { expect, it, vi } from "vitest";
import * as z from "zod";
import { appLists, apps, bodies, dependentJobs, groups, pods, scheduledJobs } from "./support/definitions";
import { dnsTarget } from "./support/dns";
import { fuzz, timeoutMs } from "./support/fuzz";
import { type Api, httpTarget } from "./support/http";
import { directory, type Service } from "./support/service";
import {
  chronos,
  configServer,
  edge,
  frontEdge,
  marathon,
  mesosDns,
  peerLogin,
  volumes,
  webConsole,
} from "./support/services";

vi.setConfig({ testTimeout: timeoutMs });

const words = (text: string) => text.split(/\s+/);
const memoryOf = (service: Service) => ({ memoryMb: async () => (await service.probe()).memoryMb });

/** A fuzz target for the routes that the service reports, so that new routes are covered automatically. */
async function targetFor(service: Service, api: Partial<Api>, wanted = /./) {
  const routes = (await service.probe()).routes.filter((route) => wanted.test(route));
  return { ...httpTarget({ at: service.port, routes, ...api }), ...memoryOf(service) };
}

/** Also checks that everything that was accepted can be deleted. */
async function removeApps(): Promise<void> {
  const { status, body } = await callJson("DELETE", `${(await marathon()).url}/v2/groups?force=true`);
  expect(status, JSON.stringify(body)).toBe(200);
}

async function removeJobs(): Promise<void> {
  const base = `${(await chronos()).url}/v1/scheduler`;
  const names = async (): Promise<string[]> =>
    (await callJson("GET", `${base}/jobs`)).body.map(({ name }: { name: string }) => name);
  for (const name of await names()) await callJson("DELETE", `${base}/job/${encodeURIComponent(name)}`);
  expect(await names()).toEqual([]);
}

it("Marathon", async ({ task }) => {
  const taskId = "a.instance-0b6e5f0e-7c1d-11ee-b962-0242ac120002._app.1";
  const volumeMove = z.object({
    instanceId: z.string(),
    hosts: z.array(z.string()),
    stop: z.boolean(),
    taskId: z.string(),
  });
  const api: Partial<Api> = {
    names: words(`a a a g/b g/b c g g g/* p p p::status p::versions p::instances 2026-01-01T00:00:00.000Z ${taskId}`),
    queries: words(`${"force=true ".repeat(12)}partialUpdate=false dryRun=true scale=true wipe=true host=a cmd=t id=a
      label=a==b label=a+in+(b,c),d embed=apps.tasks embed=apps.taskStats embed=group.apps embed=lastUnusedOffers
      status=running event_type=a plan-format=light`),
    bodies: [
      [/^(PUT|PATCH) \/v2\/apps$/, appLists],
      [/^P.* \/v2\/apps(\/\*id)?$/, apps],
      [/^P.* \/v2\/groups/, groups],
      [/^P.* \/v2\/pods/, pods],
      [/^DELETE \/v2\/pods/, bodies(z.array(z.string()), [taskId])],
      [/tasks\/delete/, bodies(z.object({ ids: z.array(z.string()) }), { ids: [taskId] })],
      [/secrets/, bodies(z.object({ value: z.string() }), { value: "a" })],
      [/^P.*volume-moves/, bodies(volumeMove, { instanceId: "a", hosts: ["a"], stop: true, taskId })],
    ],
    // This Marathon has no Mesos master.
    expected5xx: /^503 .*cannot list persistent volumes/,
  };
  // All routes except the one that stops the process.
  await fuzz(task.name, {
    ...(await targetFor(await marathon(), api, /^(?!DELETE \/v2\/leader)/)),
    afterRound: removeApps,
  });
});

it("Chronos", async ({ task }) => {
  const report = z.object({ statusCode: z.number(), numAdditionalElementsProcessed: z.number() });
  const port = await targetFor(await chronos(), {
    names: words("a a b c ct:1700000000000:0:a: 99thPercentile"),
    queries: words("arguments=-v name=a command=t any=b limit=1 offset=1"),
    bodies: [
      [/iso8601/, scheduledJobs],
      [/dependency/, dependentJobs],
      [/:taskId/, bodies(report, { statusCode: 0, numAdditionalElementsProcessed: 1 })],
    ],
  });
  await fuzz(task.name, { ...port, afterRound: removeJobs });
});

const names = words("web.marathon.mesos _web._tcp.marathon.mesos leader.mesos slave.mesos mesos example.org");

it("mesos-dns, HTTP", async ({ task }) => {
  await fuzz(task.name, await targetFor((await mesosDns()).service, { names, expected5xx: /^501/ }));
});

it("mesos-dns, DNS", async ({ task }) => {
  const { service, dnsPort } = await mesosDns();
  await fuzz(task.name, { ...dnsTarget(dnsPort, names), ...memoryOf(service) });
});

it("edge", async ({ task }) => {
  await fuzz(task.name, await targetFor(await edge(), { names: ["a", "g/b"] }));
});

// A core machine's edge chowns its files to HAProxy's group, which requires root.
const asRoot = it.runIf(process.getuid?.() === 0);

asRoot("edge, logins and audit log", async ({ task }) => {
  const api: Partial<Api> = {
    at: join(directory, authApiSocket),
    queries: words("lines=5 lines=5 match=a to=https://b.a/ port=1&challenge=c state=s&code=c state=s&error=e"),
    headers: {
      [accessHeader]: "write",
      [proofHeader]: "a.b c",
      Cookie: "__Host-drover-login=state=s&nonce=n&verifier=v",
    },
  };
  await fuzz(task.name, await targetFor(await frontEdge(), api, /_drover/));
});

asRoot("edge, audit log replication", async ({ task }) => {
  const service = await frontEdge();
  const names = [...readdirSync(join(directory, "front", auditFolder)), "0", "999999999999999"];
  await fuzz(
    task.name,
    await targetFor(service, { names, headers: { Authorization: basicHeader(peerLogin) } }, / \/audit/),
  );
});

it("console", async ({ task }) => {
  const port = await targetFor(await webConsole(), {
    names: words("a a b g/b c"),
    bodies: [
      [/^POST \/api\/jobs$/, fc.oneof(scheduledJobs, dependentJobs)],
      [/^P.* \/api\/(apps|check-app|scale)/, apps],
    ],
    expected5xx:
      /^502 .*(No volume driver responded|Marathon is not connected to a master)|^502 $|^503 .*no Mesos master is leading/s,
  });
  await fuzz(task.name, { ...port, afterRound: () => Promise.all([removeApps(), removeJobs()]) });
});

it("volumes, report", async ({ task }) => {
  await fuzz(task.name, await targetFor(await volumes(), {}, /^GET/));
});

it("volumes, plugin", async ({ task }) => {
  const text = z.string();
  const Opts = z.object({ size: text, fs: text, type: text, encrypted: text, snapshot: text });
  const examples = [
    { Name: "a", ID: "1" },
    { Name: "Data.b", Opts: { size: "1", fs: "xfs", type: "thin" } },
  ];
  const api: Partial<Api> = {
    at: join(directory, "rexray.sock"),
    bodies: [[/Driver\.(?!List|Capabilities)/, bodies(z.object({ Name: text, ID: text, Opts }), ...examples)]],
    // The request was valid and reached the system calls.
    expected5xx: /^500 .*(spawn \w+ ENOENT|EFBIG)/s,
  };
  const afterRound = () => rmSync(join(directory, "store"), { recursive: true, force: true, maxRetries: 3 });
  await fuzz(task.name, { ...(await targetFor(await volumes(), api, /Plugin|VolumeDriver/)), afterRound });
});

it("config server", async ({ task }) => {
  const { id, port } = await configServer();
  const processes = async (columns: string) => (await docker("top", id, "-eo", columns)).split("\n").slice(1);
  const before = await processes("pid");
  await fuzz(task.name, {
    ...httpTarget({
      at: port,
      routes: ["GET /_health", "GET /*file", "GET /named/:file"],
      names: words("named.tar.gz named.conf named/named.conf named .git/config ../nginx/nginx.conf"),
      // nginx's responses to unknown encodings and HTTP versions.
      expected5xx: /^50[15]/,
    }),
    memoryMb: async () => (await processes("rss,pid")).reduce((sum, line) => sum + Number.parseInt(line, 10) / 1000, 0),
  });
  expect(await processes("pid"), "no worker has crashed").toEqual(before);
});
