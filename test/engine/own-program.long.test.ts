import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { mainSettings, parseUrn } from "../../stacks/cluster-resources";
import { withOverrides } from "../../stacks/reader";
import { fixtureJson } from "../compatibility/support/fixture";
import type { RecordedCloud } from "../compatibility/support/record-clouds";
import { shipped } from "./support/environment";
import { useProgram } from "./support/own-program";
import { Project } from "./support/project";

const imports = 'import * as pulumi from "@pulumi/pulumi";\nimport { App, Cluster, fromConfig } from "drover";\n';

async function projectWith(stack: string, config: Readonly<Record<string, unknown>>): Promise<Project> {
  const project = await Project.make(stack, config);
  onTestFinished(() => project.remove());
  return project;
}

/** The previewed changes to resources that a provider manages, without their cluster's prefix. */
async function changes(project: Project): Promise<string[]> {
  const { ok, output } = await project.run("preview", "--json");
  expect(ok, output.slice(-4000)).toBe(true);
  type Step = { op: string; urn: string; oldState?: { custom: boolean }; newState?: { custom: boolean } };
  return (JSON.parse(output) as { steps: Step[] }).steps
    .filter(({ op, oldState, newState }) => op !== "same" && (newState ?? oldState)?.custom)
    .map(({ op, urn }) => `${op} ${parseUrn(urn).type} ${parseUrn(urn).name}`)
    .sort();
}

it.each(["openstack", "azure"])(
  "a named cluster adopts the %s stack of f103d6d as the default program does",
  async (name) => {
    const { config, state, resources } = fixtureJson<RecordedCloud>("f103d6d", `${name}.json.br`);
    const project = await projectWith(name, config);
    for (const [id, resource] of Object.entries(resources)) project.store.write(id, resource);
    writeFileSync(join(project.folder, "state.json"), JSON.stringify(state));
    expect(await project.run("stack", "import", "--file", "state.json", "--stack", name)).toMatchObject({ ok: true });
    const byDefault = await changes(project);
    expect(
      byDefault.filter((change) => /^(delete|replace) .* ops100(-data)?$/.test(change) && /Volume|Disk/.test(change)),
    ).toEqual([]);

    useProgram(project, `${imports}new Cluster("shop", fromConfig());`);
    expect(await changes(project)).toEqual(byDefault);
  },
);

it("keeps two clusters apart, and refuses edits that would replace or drop one", async () => {
  const project = await projectWith("ci", shipped("ci"));
  const shop = 'const shop = new Cluster("shop", { ...fromConfig(), slaves: 2 });';
  const blog =
    'new Cluster("blog", { core: { ops100: { id: 1 } }, slaves: 1, blockVolumes: { posts: { sizeGb: 1 } } });';
  const app = (more = "") =>
    `new App("db", { cluster: shop, ${more} definition: { id: "/db", container: { volumes: [{ containerPath: "data", persistent: {} }] } } });`;
  const up = (...lines: string[]) => {
    useProgram(project, imports + lines.join("\n"));
    return project.run("up", "--yes", "--skip-preview");
  };
  const expectRefusal = async (message: string, ...lines: string[]) => {
    const before = project.store.all();
    expect(await up(...lines)).toMatchObject({ ok: false, output: expect.stringContaining(message) });
    expect(project.store.all()).toEqual(before);
  };
  expect(await up(shop, blog, app())).toMatchObject({ ok: true });
  expect(project.resourceNames("Network")).toEqual(["blog/network", "shop/network"]);

  const exported = await project.run("stack", "export", "--show-secrets", "--stack", "ci");
  const settings = mainSettings(JSON.parse(exported.output).deployment.resources);
  expect(withOverrides({ "drover:slaves": "1", "drover:domain": "new" }, settings)).toEqual({
    "drover:slaves": "2",
    "drover:domain": "new",
  });

  await expectRefusal("no longer declares the cluster blog", shop, app());
  await expectRefusal("was created with the environment name", blog, shop, app());
  await expectRefusal("--delete-data app:/db", shop, blog);
  await expectRefusal("ci-blog without deleting data: volume:posts", shop, blog.replace("posts", "drafts"), app());
  await expectRefusal("contain a secret", shop, blog, app('variables: { TOKEN: pulumi.secret("t") },'));

  const renamed = blog
    .replace('"blog"', '"news"')
    .replace("} } });", '} }, environment: "ci-blog" }, { aliases: [{ name: "blog" }] });');
  useProgram(project, imports + [shop, renamed, app()].join("\n"));
  expect(await changes(project)).toEqual([]);

  const removal = await project.run("destroy", "--yes", "--target", "**::blog/**", "--target-dependents");
  expect(removal.ok, removal.output).toBe(true);
  expect(await up(shop, app())).toMatchObject({ ok: true });
  expect(project.resourceNames("Network")).toEqual(["shop/network"]);
}, 900_000);
