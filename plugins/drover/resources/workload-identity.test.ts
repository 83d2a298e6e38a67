import { MarathonClient } from "@drover/lib/marathon/client";
import { withChronos } from "@drover/lib/remote/chronos";
import { withMarathon } from "@drover/lib/remote/marathon";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { Operation } from "../../../operations/operation";
import { Declared } from "../../../operations/workloads/declared";
import type { Definition } from "../../../operations/workloads/definition";
import { SimulatedMarathon } from "../../../services/marathon/test/simulated-marathon";
import { environmentOf } from "../../../stacks/environment";
import { chronosJob } from "./chronos-job";
import { marathonApp, marathonGroup } from "./marathon-workload";

vi.mock("@drover/lib/mesos/scheduler", () => import("../../../services/marathon/test/simulated-mesos"));
vi.mock("@drover/lib/remote/marathon");
vi.mock("@drover/lib/remote/chronos");
vi.mock("../../../operations/workloads/await-app", () => ({ awaitServices: async () => [] }));

const quiet = () => {};
const web = (id: string) => ({ id, cmd: "sleep 1000", cpus: 0.1, mem: 32 });
const database = (id: string) => ({
  ...web(id),
  role: "shop",
  container: { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", persistent: { size: 10 } }] },
});

type Entries = Record<string, Definition>;

let server: SimulatedMarathon;
let recorded: Entries;
beforeEach(async () => {
  recorded = {};
  server = await SimulatedMarathon.start();
  const marathon = new MarathonClient({
    urls: ["http://marathon.invalid"],
    async exchange({ pathname, search }, { method = "GET", body }) {
      const answer = await server.call(method, pathname + search, body);
      return { status: answer.status, headers: {}, body: JSON.stringify(answer.body) };
    },
  });
  vi.mocked(withMarathon).mockImplementation((_core, work) => work({ marathon } as never));
});
afterEach(() => server.close());

const handlerOf = (definition: Definition) => ("apps" in definition ? marathonGroup : marathonApp);
const inputs = (definition: Definition) => ({ core: [], definition, secrets: {}, timeoutSeconds: 5, rollBack: false });

function operationFor(declared: Declared, deleteData: string[] = []): Operation {
  const config = { "drover:cloud": "docker", "drover:policy": JSON.stringify({ deleteData }) };
  return { kind: "update", environment: environmentOf("shop", config), declared };
}

/** Calls the handlers as Pulumi does for resources named by key: creations and updates, then deletions. */
async function up(entries: Entries, deleteData: string[] = []): Promise<void> {
  const declared = new Declared();
  for (const definition of Object.values(entries)) declared.add(definition);
  const operation = operationFor(declared, deleteData);
  const continued = (key: string) => {
    const [former, next] = [recorded[key], entries[key]];
    return former && next && handlerOf(former) === handlerOf(next) ? former : undefined;
  };
  for (const [key, next] of Object.entries(entries)) {
    const former = continued(key);
    if (former) await handlerOf(next).update(inputs(former), inputs(next), quiet, operation);
    else await handlerOf(next).create(inputs(next), quiet, operation);
    await server.settle();
  }
  for (const [key, former] of Object.entries(recorded)) {
    if (!continued(key)) await handlerOf(former).remove?.(inputs(former), quiet, operation);
  }
  recorded = entries;
  await server.settle();
}

const apps = async (): Promise<string[]> =>
  (await server.ok("GET", "/v2/apps")).apps.map(({ id }: { id: string }) => id).sort();
const tasks = async (): Promise<string[]> =>
  (await server.ok("GET", "/v2/tasks")).tasks.map(({ id }: { id: string }) => id).sort();

const shop = (...members: object[]) => ({ id: "shop", apps: members, groups: [] });

describe("identity by id", () => {
  it.each<[string, Entries, Entries]>([
    ["renaming an app's key", { db: database("shop/db") }, { database: database("/shop/db") }],
    ["renaming a group's key", { a: shop(database("db")) }, { b: shop(database("db")) }],
    ["swapping keys", { a: database("shop/db"), b: web("web") }, { a: web("web"), b: database("shop/db") }],
    ["moving an app into a group", { db: database("shop/db") }, { shop: shop(database("db")) }],
    [
      "moving an app out of a group",
      { shop: shop(database("db"), web("web")) },
      { shop: shop(web("web")), db: database("shop/db") },
    ],
    ["dissolving a group", { shop: shop(database("db")) }, { db: database("shop/db") }],
    [
      "moving a subgroup to its own key",
      { shop: { ...shop(web("web")), groups: [{ id: "eu", apps: [database("db")] }] } },
      { shop: shop(web("web")), eu: { id: "shop/eu", apps: [database("db")] } },
    ],
  ])("%s keeps every task running", async (_, before, after) => {
    await up(before);
    const running = await tasks();
    expect(running).toHaveLength((await apps()).length);
    await up(after);
    expect(await tasks()).toEqual(running);
  });

  it("removes a dropped member of a group that also contains another key's app", async () => {
    await up({ shop: shop(web("web"), web("old")), db: database("shop/db") });
    await up({ shop: shop(web("web")), db: database("shop/db") });
    expect(await apps()).toEqual(["/shop/db", "/shop/web"]);
  });

  it("keeps a job while any key declares its name", async () => {
    const requests: string[] = [];
    vi.mocked(withChronos).mockImplementation((_core, _placement, work) =>
      work(async (method, path) => {
        requests.push(`${method} ${path}`);
        return { status: 204, body: "" } as never;
      }),
    );
    const job = (name: string) => ({
      core: [],
      placement: "core" as const,
      secrets: {},
      definition: { name, command: "date", schedule: "R/2030-01-01T00:00:00Z/PT1H" },
    });
    const declared = new Declared();
    declared.jobs.add("backup").add("report");
    await chronosJob.remove?.(job("backup"), quiet, operationFor(declared));
    await chronosJob.update(job("backup"), job("report"), quiet, operationFor(declared));
    await chronosJob.remove?.(job("obsolete"), quiet, operationFor(declared));
    expect(requests.filter((line) => line.startsWith("DELETE"))).toEqual(["DELETE /v1/scheduler/job/obsolete"]);
  });
});

describe("apps with persistent volumes", () => {
  it.each<[string, Entries, Entries, string[]]>([
    ["removing the app", { db: database("shop/db") }, {}, []],
    ["changing its id", { db: database("shop/db") }, { db: web("shop/new") }, ["/shop/new"]],
    ["removing its volume", { db: database("shop/db") }, { db: web("shop/db") }, ["/shop/db"]],
    ["removing its group", { shop: shop(database("db")) }, {}, []],
    ["dropping it from a group", { shop: shop(database("db")) }, { shop: shop(web("web")) }, ["/shop/web"]],
  ])("%s needs the app's name", async (_, before, after, left) => {
    await up(before);
    await expect(up(after, ["app:/other"])).rejects.toThrow(/app:\/shop\/db.*\(data\).*--delete-data app:\/shop\/db/s);
    expect((await server.ok("GET", "/v2/apps/shop/db")).app.container.volumes).toHaveLength(1);
    await up(after, ["app:/shop/db"]);
    expect(await apps()).toEqual(left);
    expect((await server.ok("GET", "/v2/persistent-volumes")).volumes).toEqual([]);
  });

  it("protects an app that was deployed into a declared group by hand", async () => {
    await up({ shop: shop(web("web")) });
    await server.ok("PUT", "/v2/apps/shop/db", database("/shop/db"));
    await expect(up({ shop: shop(web("site")) })).rejects.toThrow("--delete-data app:/shop/db");
    await expect(up({})).rejects.toThrow("--delete-data app:/shop/db");
    expect(await apps()).toEqual(["/shop/db", "/shop/web"]);
  });

  it("removes a stateless app without permission", async () => {
    await up({ web: web("web"), shop: shop(web("web")) });
    await up({});
    expect(await apps()).toEqual([]);
  });
});
