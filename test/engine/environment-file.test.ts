import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { environmentIn } from "../../cli/config/environment";
import { decoded } from "../../stacks/environment";
import { readStackFile } from "../../stacks/file/read";
import { Project } from "./support/project";

let project: Project;
let file = "";
let salt = "";

beforeAll(async () => {
  project = await Project.make("shop", { "drover:slaves": 0 });
  file = join(project.folder, "stacks", "Pulumi.shop.yaml");
  salt = `${/^encryptionsalt: .*$/m.exec(readFileSync(file, "utf8"))?.[0]}\n`;
});
afterAll(() => project?.remove());

const small = `config:
  drover:slaves: 0
  drover:core: { ops100: { id: 1 } }
  drover:sharedVolume: { enabled: no }
`;
const unindented = "drover:blockVolumes:\n  db: { sizeGb: 1 }\n";

/** Unquoted values on which YAML 1.1, YAML 1.2 and Pulumi's parser do not all agree. */
const scalars =
  `yes No on OFF y True TRUE tRUE ~ Null nil 0 -0 +3 1_000 1__0 _1 0x1F 0X1f -0x1 0o17 0O17 0b11 0x 1e3 1E-2 1e400
  1.0 1.10 1. .5 -.5 +.5 1_0.5 ._5 .5_0 0.1 00.5 1:30 1.2.3 0.20230531.1397 12345678901234567891 2024-01 10.0.0.0/8 = +`.split(
    /\s+/,
  );

it("reads every form of YAML as the Pulumi CLI does", async () => {
  const text = `\uFEFF${salt}config:
  slaves: 3
  drover:config:domain: a.example
  drover:empty:
  drover:json: '{"a": [1]}'
  drover:anchors:
    base: &base { a: 1, b: { c: 2 } }
    other: &other { a: 5, d: 6 }
    copy: *base
    merged: { b: 7, <<: [*base, *other] }
    1: numeric key
    nothing:
  drover:texts:
    - !!str 3
    - !!int "3"
    - "010"
    - 'it''s'
    - "tab\\there é"
    - plain
      continued # comment
    - |
      two
      lines
    - >-
      folded
      lines
  drover:scalars:
${scalars.map((scalar) => `    - ${scalar}\n`).join("")}${scalars.map((scalar, i) => `  drover:top${i}: ${scalar}\n`).join("")}`.replaceAll(
    "\n",
    "\r\n",
  );
  writeFileSync(file, text);
  const { ok, output } = await project.run("config", "--json");
  expect(ok, output).toBe(true);
  const theirs = Object.entries(JSON.parse(output) as Record<string, { value: string }>);
  const ours = Object.entries(readStackFile("shop", text).config);
  expect(Object.fromEntries(ours.map(([key, value]) => [key, decoded(value)]))).toEqual(
    Object.fromEntries(theirs.map(([key, { value }]) => [key, decoded(value)])),
  );
});

it("accepts what `pulumi config set` writes, secrets and deprecated keys included", async () => {
  writeFileSync(file, `${salt}${small}  drover:engine: emulator\n  drover:registry: { server: r.example }\n`);
  await project.run("config", "set", "--path", "tags.cost-centre", "4711");
  await project.run("config", "set", "--path", "--secret", "registry.password", "hush");
  const environment = environmentIn("shop", readFileSync(file, "utf8"), () => {});
  expect(environment).toMatchObject({
    tags: { "cost-centre": "4711" },
    registry: { password: expect.stringMatching(/^v1:/) },
  });
  const { ok, output } = await project.run("preview");
  expect(ok, output).toBe(true);
  expect(output).toMatch(/warning: stacks\/Pulumi.shop.yaml: line \d+: drover:engine is deprecated/);
  expect(output).not.toContain("from outside");
});

it("plain `pulumi` rejects a damaged file with the message of `drover`", async () => {
  const text = `${salt}${small}${unindented}`;
  writeFileSync(file, text);
  const message = "line 6: drover:blockVolumes is outside config:";
  expect(() => environmentIn("shop", text)).toThrow(message);
  const { ok, output } = await project.run("preview");
  expect(output).toContain(message);
  expect(ok).toBe(false);
});

it("checks the file that --config-file names instead of the default one", async () => {
  rmSync(file);
  const other = join(project.folder, "other file.yaml");
  writeFileSync(other, `${salt}${small}${unindented}`);
  const damaged = await project.run("preview", "--config-file", "other file.yaml");
  expect(damaged.output).toMatch(/other file.yaml cannot be used:\s+- line 6: /);
  expect(damaged.ok).toBe(false);

  writeFileSync(other, `${salt}${small}`);
  const { ok, output } = await project.run("preview", `--config-file=${other}`);
  expect(ok, output).toBe(true);
});

it("`drover config` works before the stack exists, and it and `pulumi config` read each other's secrets", async () => {
  const fresh = join(project.folder, "stacks", "Pulumi.fresh.yaml");
  writeFileSync(fresh, `# Ours\n${small}`);
  const drover = (...args: string[]) => project.drover("config", ...args, "-e", "fresh");
  await drover("set", "--secret", "alerts.webhook", "https://hooks.example.org/hush");
  await drover("set", "--secret", "shop:token", "two\nlines é");
  const written = readFileSync(fresh, "utf8");
  const pulumi = project.forStack("fresh");
  expect(await pulumi.run("stack", "init", "fresh")).toMatchObject({ ok: true });
  expect(readFileSync(fresh, "utf8")).toBe(written);
  expect((await pulumi.run("config", "get", "shop:token")).output).toBe("two\nlines é\n");
  await pulumi.run("config", "set", "--secret", "httpProxy", "http://ada:hush@proxy.example.org");
  expect(await drover("get", "httpProxy")).toBe("http://ada:hush@proxy.example.org\n");
  const { ok, output } = await pulumi.run("preview");
  expect(ok, output).toBe(true);
  expect(output).not.toContain("hush");
});
