import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { MarathonClient } from "@drover/lib/marathon/client";
import { empty, putApp } from "@drover/lib/marathon/dry-run";
import type { SshTarget } from "@drover/lib/ssh/connection";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { checkDefinitionsInCluster } from "../components/apps/check-definitions";
import type { Definition } from "../operations/workloads/definition";
import { marathonApp, marathonGroup } from "../plugins/drover/resources/marathon-workload";
import { unknown } from "../plugins/drover/server/values";
import { readDefinition } from "../services/console/api/read-definition";
import { SimulatedMarathon } from "../services/marathon/test/simulated-marathon";
import { environmentOf } from "../stacks/environment";

/** Previews, `up` and the console must give the same verdict on a definition as Marathon. */

let marathon: SimulatedMarathon;
let client: MarathonClient;

vi.mock("@drover/lib/mesos/scheduler", () => import("../services/marathon/test/simulated-mesos"));
vi.mock("@drover/lib/remote/marathon", () => ({
  withMarathon: (_: unknown, work: (access: object) => unknown) => work({ marathon: client }),
}));

beforeEach(async () => {
  marathon = await SimulatedMarathon.start();
  client = new MarathonClient({ urls: [marathon.url] });
});
afterEach(() => marathon.close());

const core = [{ hostname: "ops100" }] as SshTarget[];
const inputs = { core, secrets: {}, secretsKey: "5e".repeat(32), timeoutSeconds: 60, rollBack: false };

async function preview(definition: Definition, more: object = {}, olds = {}): Promise<string> {
  const handler = "apps" in definition ? marathonGroup : marathonApp;
  const failures = await handler.checkInCluster?.(olds, { ...inputs, definition, ...more });
  return (failures ?? []).map(({ reason }) => reason).join("\n");
}

function beforeUp(definition: Definition, machines = core, config: object = {}, secrets = {}): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "drover-strict-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "app.json");
  writeFileSync(file, JSON.stringify(definition));
  const one = { definition: relative(".", file), variables: {}, secrets, timeoutSeconds: 60, rollBack: false };
  const environment = { ...environmentOf("ci", { "drover:cloud": "docker", ...config }), apps: { one } };
  return checkDefinitionsInCluster(environment, machines).then(
    () => "",
    ({ message }: Error) => message,
  );
}

async function inConsole(definition: Definition): Promise<string> {
  const { errors } = await readDefinition("app", JSON.stringify(definition), client);
  return errors.map(({ message }) => message).join("\n");
}

const verdicts = (definition: Definition) =>
  Promise.all([preview(definition), beforeUp(definition), inConsole(definition)]);

/** Stores an app without the strict validation, as version 0.1.0 did. */
async function storeUnchecked(definition: Definition): Promise<void> {
  const { specs, groups } = putApp(empty, definition);
  const version = "2020-01-01T00:00:00.000Z";
  const versionInfo = { lastScalingAt: version, lastConfigChangeAt: version };
  const dated = new Map([...specs].map(([id, spec]) => [id, { ...spec, version, versionInfo }]));
  await marathon.leader.deployments.deploy((root) => ({ specs: dated, groups: new Map([...groups, ...root.groups]) }));
}

const resident = {
  ...{ role: "shop", cmd: "serve" },
  container: { type: "MESOS", volumes: [{ containerPath: "data", persistent: { size: 1 } }] },
};
const parameters = [
  { key: "volume-driver", value: "drover" },
  { key: "volume", value: "db:/data" },
];
const sharedVolume = { id: "/shop/db", instances: 2, container: { docker: { image: "db", parameters } } };

describe.each<[string, object, string]>([
  ["several instances on one block volume", sharedVolume, "must be 0 or 1"],
  ["empty args", { args: [] }, "must not be empty"],
  ["a persistent volume without the role *", { ...resident, acceptedResourceRoles: ["shop"] }, "A resident app"],
])("an app with %s", (_, fields, message) => {
  const app = { id: "/shop/db", ...fields };
  const rejected = expect.stringContaining(message);

  it("is rejected everywhere, also before the cluster exists", async () => {
    expect(JSON.stringify(await marathon.call("PUT", "/v2/apps/shop/db", app))).toEqual(rejected);
    expect(await verdicts(app)).toEqual([rejected, rejected, rejected]);
    expect([await preview(app, { core: unknown }), await beforeUp(app, [])]).toEqual([rejected, rejected]);
  });

  it("can still be changed if an earlier release stored it", async () => {
    await storeUnchecked(app);
    const changed = { ...app, labels: { team: "shop" } };
    expect(await verdicts(changed)).toEqual(["", "", ""]);
    expect(await preview(changed, { core: unknown }, { core })).toBe("");
    await marathon.ok("PUT", "/v2/apps/shop/db?force=true", changed);
  });
});

it("names the member of a group, and the key in drover:apps", async () => {
  const group = { id: "/shop", apps: [{ id: "/shop/web", cmd: "serve" }, sharedVolume] };
  expect(await preview(group)).toMatch(/^\/instances: \/shop\/db: must be 0 or 1/);
  expect(await beforeUp(group)).toMatch(/^drover:apps.one.definition: .*\/shop\/db: must be 0 or 1/);
});

it("accepts a variable whose reference to a secret is replaced by a declared value", async () => {
  const app = { id: "/web", cmd: "serve", env: { TOKEN: { secret: "token" } } };
  const secrets = { TOKEN: "value" };
  expect([await preview(app, { secrets }), await beforeUp(app, core, {}, secrets)]).toEqual(["", ""]);
});

it("does not apply to upstream's image", async () => {
  expect(await preview(sharedVolume, { core: unknown, secretsKey: undefined })).toBe("");
  expect(await beforeUp(sharedVolume, [], { "drover:images": { marathon: "mesosphere/marathon:v1.11.24" } })).toBe("");
  vi.spyOn(client, "info").mockResolvedValue({ ...(await client.info()), buildref: "90619da70" });
  expect(await inConsole(sharedVolume)).toBe("");
});

it("leaves the verdict to a Marathon that does not respond, which the update may repair", async () => {
  vi.spyOn(client, "text").mockRejectedValue(new Error("no response"));
  expect(await verdicts(sharedVolume)).toEqual(["", "", ""]);
});
