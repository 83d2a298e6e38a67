import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { stringify } from "yaml";
import { differences, formatDifference } from "./diff";
import { DefinitionError, formatProblem } from "./problem";
import { readDefinitions } from "./read";

const app = { id: "shop", cmd: "serve", cpus: 0.5, mem: 1024, requirePorts: false, env: { GREETING: "Grüße €" } };
const job = { name: "report", command: "echo Grüße €", schedule: "R/2030-01-01T00:00:00Z/P1D", retries: 0 };
const pod = { id: "/pair", containers: [{ name: "web", resources: { cpus: 1 } }] };

const json = (value: unknown): string => JSON.stringify(value, null, 2);
const valuesOf = (content: string | Buffer): unknown[] =>
  readDefinitions("f", content, { strict: true }).definitions.map(({ value }) => value);
const warningsOf = (content: string | Buffer): string[] =>
  readDefinitions("f", content).warnings.map((warning) => formatProblem("f", warning));

describe.each([
  ["an app", app],
  ["a job", job],
])("%s", (_, definition) => {
  const text = json(definition);
  it.each<[string, string | Buffer]>([
    ["a BOM", Buffer.from(`\ufeff${text}`)],
    ["UTF-16 LE", Buffer.from(`\ufeff${text}`, "utf16le")],
    ["UTF-16 BE", Buffer.from(`\ufeff${text}`, "utf16le").swap16()],
    ["UTF-16 without a BOM", Buffer.from(text, "utf16le")],
    ["CRLF", text.replaceAll("\n", "\r\n")],
    ["CR", `// note\n${text}`.replaceAll("\n", "\r")],
    ["tabs and blank lines", `\n\n${text.replaceAll("  ", "\t")}\n\n`],
    ["comments", `// exported [{\n/* "by hand */${text}// end`],
    ["a trailing comma", text.replace(/\n}$/, ",\n}")],
    ["null fields", json({ ...definition, container: null })],
    ["quoted numbers", text.replace(/: ([\d.]+)/g, ': " $1"')],
    ["exponents", text.replace(/: ([\d.]+)/g, ": $1e0")],
    ["YAML", stringify(definition)],
    ["YAML with markers and CRLF", `# note\n---\n${stringify(definition)}---\n`.replaceAll("\n", "\r\n")],
    ["YAML with no", stringify(definition).replace("false", "No")],
  ])("is read unchanged with %s", (_, content) => {
    expect(valuesOf(content)).toEqual([definition]);
  });

  it("is read from Windows-1252 with a warning", () => {
    const bytes = Buffer.from(text.replace("€", "\x80"), "latin1");
    expect(readDefinitions("f", bytes).definitions[0]?.value).toEqual(definition);
    expect(warningsOf(bytes)).toEqual([expect.stringMatching(/^f:[38]: the file is not UTF-8/)]);
  });

  it("never crashes the reader when it is damaged", () => {
    const damage = fc.tuple(fc.constantFrom(text, stringify(definition)), fc.nat(150), fc.nat(9), fc.string());
    const property = fc.property(damage, ([whole, at, length, inserted]) => {
      try {
        readDefinitions("f", whole.slice(0, at) + inserted + whole.slice(at + length));
      } catch (error) {
        expect(error).toBeInstanceOf(DefinitionError);
        expect((error as Error).message).not.toMatch(/error\.[a-z]|Invalid input/);
      }
    });
    fc.assert(property, { seed: 1, numRuns: 300 });
  });
});

it("keeps the spelling of numbers where strings are expected", () => {
  const yaml =
    "id: a\nx-base: &base\n  ZIP: 01234\nenv:\n  <<: *base\n  V: 1.10\n  ON: True\n  1.0: 9007199254740993\n";
  expect(valuesOf(yaml)).toMatchObject([{ env: { ZIP: "01234", V: "1.10", ON: "True", "1.0": "9007199254740993" } }]);
  expect(valuesOf('{"id": "a", "env": {"PORT": 8080, "V": 1.10}}')).toEqual([
    { id: "a", env: { PORT: "8080", V: "1.10" } },
  ]);
  expect(valuesOf("name: a\ncommand: b\narguments: [1.10]")).toMatchObject([{ arguments: ["1.10"] }]);
});

it("recognizes each kind, in lists and in YAML documents", () => {
  const all = [app, { id: "/g", apps: [app] }, pod, job];
  for (const text of [json(all), all.map((each) => stringify(each)).join("---\n")]) {
    expect(readDefinitions("f", text).definitions.map(({ kind }) => kind)).toEqual(["app", "group", "pod", "job"]);
  }
});

it("ignores anchors and $schema next to lists of apps and jobs", () => {
  const head = "$schema: a.json\nx-defaults: &d { mem: 64 }\n";
  const [apps, jobs] = ["apps:\n  - { <<: *d, id: a }\n", "jobs:\n  - { <<: *d, name: b, command: c }\n"];
  const [first, second] = [
    { id: "a", mem: 64 },
    { name: "b", command: "c", mem: 64 },
  ];
  expect(valuesOf(head + apps)).toEqual([first]);
  expect(valuesOf(head + jobs)).toEqual([second]);
  expect(valuesOf(head + apps + jobs)).toEqual([first, second]);
});

it.each(["groups", "apps", "pods", "containers", "parents"])(
  "reads an app with an empty list of %s as an app",
  (name) => {
    const { definitions } = readDefinitions("f", json({ ...app, [name]: [] }), { strict: true });
    expect(definitions.map(({ kind, value }) => [kind, value])).toEqual([["app", app]]);
  },
);

it("warns about a variable or label without a value, and fails on it when strict", () => {
  const text = "id: a\nenv: {FOO: }\nlabels:\n  team:\n";
  const message = 'has no value, ignored. Write "" for an empty string';
  expect(warningsOf(text)).toEqual([`f:2: env.FOO: ${message}`, `f:4: labels.team: ${message}`]);
  expect(() => valuesOf(text)).toThrow(message);
});

it("unpacks API exports and drops their runtime state", () => {
  const exported = { ...app, version: "2026-01-01T00:00:00.000Z", tasksRunning: 1, deployments: [{ id: "d" }] };
  const status = { id: pod.id, spec: { ...pod, version: "v" }, status: "STABLE" };
  for (const body of [exported, { app: exported }, { apps: [exported] }]) expect(valuesOf(json(body))).toEqual([app]);
  expect(valuesOf(json([status]))).toEqual([pod]);
  expect(valuesOf(json({ id: "/", apps: [exported], pods: [status], version: "v" }))).toEqual([
    { id: "/", apps: [app], pods: [pod] },
  ]);
  const fetch = [{ uri: "http://files.test/a" }];
  expect(valuesOf(json([{ ...job, successCount: 3, fetch, uris: [fetch[0]?.uri] }]))).toEqual([{ ...job, fetch }]);
});

it("warns about unknown and repeated fields, and fails on them when strict", () => {
  const typos = { id: "a", cpu: 1, memory: 64, enviroment: { A: "b" }, healthcheck: [{}], storeUrls: [] };
  const text = json({ ...typos, container: { docker: { imgae: "web" } } });
  expect(warningsOf(text)).toEqual([
    "f:3: cpu: unknown field, ignored. Did you mean cpus?",
    "f:4: memory: unknown field, ignored. Did you mean mem?",
    "f:5: enviroment: unknown field, ignored. Did you mean env?",
    "f:8: healthcheck: unknown field, ignored. Did you mean healthChecks?",
    "f:14: container.docker.imgae: unknown field, ignored. Did you mean image?",
  ]);
  expect(() => valuesOf(text)).toThrow("Did you mean mem?");
  expect(warningsOf('{"id": "a",\n"id": "b"}')).toEqual(["f:2: id: given twice; the last value is used"]);
});

it.each<[string, string]>([
  [json({ id: "my_app" }), 'with / between groups (got "my_app"). Try "my-app"'],
  [json({ id: "a", mem: "2GB" }), 'f:3: mem: must be a number (got "2GB"). The unit is MB: write 2048'],
  [json({ id: "a", mem: "1.024" }), "f:3: mem: must be a number"],
  [json({ id: "a", cpus: "0,5" }), 'f:3: cpus: must be a number (got "0,5")'],
  [json({ id: "a", instances: -1 }), "f:3: instances: must be at least 0 (got -1)"],
  [json({ id: "a", instances: 1.5 }), "f:3: instances: must be a whole number"],
  [json({ id: "a", env: { A: [] } }), "f:4: env.A: must be an object, or must be a string"],
  [json({ cmd: "a", ID: "a" }), "f:1: id: is required\nf:3: ID: unknown field, ignored. Did you mean id?"],
  [
    "id: a\nnetworks:\n  - mode: bridge",
    "f:3: networks[0].mode: must be one of host, container, container/bridge, none",
  ],
  ["id: g\napps:\n  - id: a\n    mem: x", "f:4: apps[0].mem: must be a number"],
  [json([job, { ...job, retries: "often" }]), "f:12: [1].retries: must be a number"],
  ['{\n"id": "a"\n"cmd": "b"}', "f:3: invalid JSON: expected a comma"],
  ["{\n“id”: “a”}", "f:2: invalid JSON: unexpected text"],
  ["```json\n{}\n```", "f:1: remove the Markdown code fence"],
  ["id: a\nid: b", "f:2: invalid YAML: the field is given twice"],
  ["id: a\ncmd:\u00a0b\nmem: 64", "f:2: invalid YAML: the line has a no-break space"],
  ["id:\u00a0a", "f:1: the line has a no-break space"],
  ['{"id":\u00a0"a"}', "f:1: invalid JSON: the line has a no-break space"],
  ['{"id": "a",\u200b "mem": 1}', "f:1: invalid JSON: the line has an invisible character"],
  ['{"id": "a", "mem": {{ mem }}}', "invalid JSON: the line has a template's placeholder"],
  ["id: a\nmem: {{ mem }}", "f:2: invalid YAML: the line has a template's placeholder"],
  ['{"id": "a",\n<<<<<<< HEAD\n}', "f:2: invalid JSON: the file has an unresolved merge conflict"],
  ["id: a\ncmd: echo a: b", 'f:2: invalid YAML: the value contains ": "'],
  ["id: a\nmem:64\ncpus: 1", 'f:2: invalid YAML: expected "name: value", with a space after the colon'],
  ["id: a\nmem:64", 'f:2: invalid YAML: expected "name: value"'],
  ["id: a\nenv:\n\tA: b", "f:3: invalid YAML: the line is indented with a tab"],
  ["id: a\nenv:\n    A: b\n  B: c", "f:4: invalid YAML: the indentation does not match"],
  ['id: a\ncmd: "b', "invalid YAML: a quote is not closed"],
  ['id: a\ncmd: "b" c', "f:2: invalid YAML: unexpected text"],
  ["name: a\nschedule: @daily", "f:2: invalid YAML: a value cannot start with this character. Put the value in quotes"],
  ["name: a\nschedule: */5 * * * *", "f:2: invalid YAML: unexpected text"],
  ["id: a\nrole: *all", "*all refers to no anchor"],
  ["id: a\n? [b]\n: c", "f:2: invalid YAML: a field's name must be plain text"],
  [json({ id: "a", cpus: "500m" }), "The unit is cores: write 0.5"],
  [json({ ...pod, environment: { "A-B": "c" } }), "environment.A-B: is not a valid name. Use letters, digits and _"],
  ['{"id": "a", "cpus": NaN}', "f:1: invalid JSON: NaN is not a JSON value"],
  ["web: 1", "f:1: expected an app, group or pod"],
  ["name: shop\nservices:\n  web: {}", "f:1: this is a Docker Compose file"],
  ["web:\n  build: .", "f:1: this is a Docker Compose file"],
  ["apiVersion: v1\nkind: Pod\nspec: { containers: [] }", "f:1: this is a Kubernetes manifest"],
  [json({ Job: { ID: "a" } }), "f:1: this is a Nomad job"],
  ["config:\n  drover:slaves: 2", "f:1: this is an environment file"],
  [json({ id: "a", run: { cmd: "b" } }), "Metronome jobs are not supported"],
  ["// nothing\n", "f: the file contains no definition"],
  ["", "f: the file contains no definition"],
])("rejects %j", (text, message) => {
  expect(() => readDefinitions("f", text)).toThrow(message);
});

it("states the limit that a file exceeds", () => {
  const nested = "[".repeat(10_000) + "]".repeat(10_000);
  for (const text of [`{"id": "a", "x": ${nested}}`, `id: a\nx: ${nested}`, "id: a\nx: &x [*x]"]) {
    expect(() => valuesOf(text)).toThrow("nested more than 200 levels deep");
  }
  expect(() => valuesOf(Buffer.alloc(17 * 2 ** 20))).toThrow("limited to 16 MiB");
  expect(() => valuesOf(`id: ${"a".repeat(2 ** 20)}`)).toThrow("YAML files are limited to 1 MiB");
});

it("lists the fields that differ", () => {
  const after = { mem: 2, env: { B: "b" }, args: ["a", "b"] };
  expect(differences({ mem: 1, env: { A: "a" }, args: ["a"] }, after).map(formatDifference)).toEqual([
    "~ mem: 1 -> 2",
    '- env.A: "a"',
    '+ env.B: "b"',
    '+ args[1]: "b"',
  ]);
});
