import * as pulumi from "@pulumi/pulumi";
import { describe, expect, it, vi } from "vitest";
import type * as Drover from "../../components";
import { build, ofType, shipped } from "./program";

vi.mock("drover", () => import("../../components"));

/** Runs a program of its own on a stack's shipped configuration. */
const run = (stack: string, program: (drover: typeof Drover) => unknown) =>
  build(stack, shipped(stack), undefined, async () => {
    await program(await import("../../components"));
    return {};
  });

describe("a named cluster", () => {
  it.each(["secure", "openstack", "azure"])(
    "has the resources of the default one on %s, under its own name",
    async (stack) => {
      const byDefault = [...(await build(stack)).resources.values()].filter(({ name }) => name !== `drover-${stack}`);
      // The mocks reject a second resource of the same type and name.
      const { resources } = await run(stack, ({ Cluster, fromConfig }) => {
        new Cluster("shop", fromConfig());
        new Cluster("blog", fromConfig());
      });
      const names = (prefix: string) =>
        [...resources.values()]
          .filter(({ name }) => name.startsWith(prefix))
          .map(({ type, name }) => `${type} ${name}`);
      expect(names("shop/").sort()).toEqual(byDefault.map(({ type, name }) => `${type} shop/${name}`).sort());
      expect(resources.size).toBe(2 * names("blog/").length + 2);
    },
  );

  it("gives its machines the stack's name if it is the first, and adds its own name otherwise", async () => {
    const built = await run("ci", ({ Cluster }) => [
      new Cluster("shop"),
      new Cluster("blog"),
      new Cluster("wiki", { environment: "w" }),
    ]);
    const networks = [...ofType(built, "docker:index/network:Network").values()].map(({ inputs }) => inputs.name);
    expect(networks.sort()).toEqual(["drover-ci-blog-network", "drover-ci-network", "drover-w-network"]);
  });

  it("passes outputs in the variables and secrets of a declared app", async () => {
    const web = {
      definition: "apps/demo-nginx/app.json",
      variables: { A: pulumi.output("a") },
      secrets: { B: pulumi.secret("b") },
    };
    const built = await run("ci", ({ Cluster }) => new Cluster("shop", { apps: { web } }));
    expect(ofType(built, "drover:index:MarathonApp").get("shop/web")?.inputs).toMatchObject({
      definition: { env: { A: "a" } },
      secrets: { B: "b" },
    });
  });
});

it("a group in code passes outputs and secrets on, and needs plain ids for its apps", async () => {
  const apps = [{ id: "api", cmd: pulumi.output("serve") }];
  const built = await run("ci", ({ Cluster, Group }) => {
    const cluster = new Cluster("shop", { core: { ops100: { id: 1 } }, slaves: 1 });
    const group = (members: object[]) =>
      new Group("back", {
        cluster,
        definition: { id: "/back", apps: members },
        variables: { ADDRESS: cluster.frontDoorAddress },
        secrets: { TOKEN: pulumi.secret("hidden") },
      });
    expect(() => group([{ id: pulumi.output("api") }])).toThrow("cannot deploy back: `id` must be a plain value");
    group(apps);
  });
  const group = ofType(built, "drover:index:MarathonGroup").get("shop/back");
  expect(group?.inputs).toMatchObject({
    definition: { id: "/back", apps: [{ id: "api", cmd: "serve", env: { ADDRESS: "127.0.0.1" } }] },
    secrets: { TOKEN: "hidden" },
  });
  expect(group?.secret).toContain("secrets");
});

it("an app and a job in code get the warnings of a file", async () => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  await run("ci", ({ App, Cluster, Job }) => {
    const cluster = new Cluster("shop", { core: { ops100: { id: 1 } }, slaves: 1 });
    new App("web", { cluster, definition: { id: "/web", cmd: "serve", memory: pulumi.output(64) } });
    new Job("report", { cluster, definition: { name: "report", command: "report", schedule: "@daily", mem: 0 } });
  });
  const lines = warn.mock.calls.join("\n");
  expect(lines).toContain("memory: unknown field, ignored. Did you mean mem?");
  expect(lines).toContain("mem: 0 is replaced by the default");
});

it("the minimal example creates three slaves, whatever the stack's file says", async () => {
  const built = await build("ci", shipped("ci"), undefined, () => import("../../examples/minimal"));
  expect([...ofType(built, "drover:index:Drain").keys()].sort()).toEqual(
    [0, 1, 2].map((n) => `shop/slave-00${n}-drain`),
  );
  expect(built.outputs.endpoints).toMatchObject({ marathon: expect.stringMatching(/^https:\/\/marathon\./) });
  const [settings] = built.settings.values();
  expect(settings).toMatchObject({
    inputs: { environment: "ci", config: { "drover:slaves": "3" } },
    secret: new Set(["config"]),
  });
  expect([...built.secretOutputs]).toEqual(["credentials"]);
});

it("rejects invalid arguments and apps with a message that names them", async () => {
  await run("ci", async ({ App, Cluster }) => {
    const cluster = (name: string, args: object) => () => new Cluster(name, args);
    expect(cluster("shop", { slavs: 3 })).toThrow(
      /arguments of the cluster shop.*\n.*drover:slavs: unknown key, did you mean slaves/,
    );
    expect(cluster("shop", { slaves: pulumi.output(3) })).toThrow(/drover:slaves: .* use a plain value/);
    expect(cluster("My Shop", {})).toThrow("its name must consist of");
    const shop = new Cluster("shop", { core: { ops100: { id: 1 } }, slaves: 1 });
    expect(cluster("blog", { environment: "ci" })).toThrow("another cluster already uses the environment name ci");

    const app = (definition: object) => () =>
      new App("web", { cluster: shop, definition: { id: "/web", ...definition } });
    expect(app({ container: { volumes: pulumi.output([]) } })).toThrow("`container.volumes` must be a plain value");
    await new Promise((resolve) => shop.urn.apply(resolve));
    expect(app({})).toThrow("not after an await");
  });
});
