import { expect, it } from "vitest";
import { readDefinition } from "./read-definition";

it.each([
  ["JSON with comments and a trailing comma", '// web\n{"id": "/web", "cmd": "sleep 9",}'],
  ["YAML", "id: /web\ncmd: sleep 9\n"],
  ["an API response", '{"app": {"id": "/web", "cmd": "sleep 9", "version": "2030-01-01T00:00:00Z", "tasks": []}}'],
])("reads an app from %s", async (_, text) => {
  expect(await readDefinition("app", text)).toEqual({
    definition: { id: "/web", cmd: "sleep 9" },
    errors: [],
    warnings: [],
  });
});

it("reads a pod", async () => {
  const container = { name: "web", exec: { command: { shell: "sleep 9" } }, resources: { cpus: 0.1, mem: 32 } };
  const definition = { id: "/duo", containers: [container] };
  expect(await readDefinition("pod", JSON.stringify(definition))).toEqual({ definition, errors: [], warnings: [] });
});

it("warns about an unknown field", async () => {
  const { definition, warnings } = await readDefinition("app", "id: /web\ncmd: sleep 9\nmemory: 64");
  expect(definition).toBeDefined();
  expect(warnings).toMatchObject([{ line: 3, field: "memory", message: expect.stringContaining("mem?") }]);
});

it("warns about a field that has no effect, as deploy does", async () => {
  const { definition, warnings } = await readDefinition("job", "name: a\ncommand: ls\nparents: [b]\nschedule: R//P1D");
  expect(definition).toBeDefined();
  expect(warnings).toEqual([{ line: 4, field: "schedule", message: "is ignored, because the job has parents" }]);
});

it("rejects a job that Chronos would reject", async () => {
  const { errors } = await readDefinition("job", "name: a\ncommand: ls\nschedule: soon");
  expect(errors).toMatchObject([{ message: expect.stringContaining("'soon'") }]);
});

it.each([
  ["GPUs", "id: a\ncmd: ls\ngpus: 1", { line: 3, message: expect.stringContaining("GPUs are not supported") }],
  ["a syntax error", '{\n"id": "/web"\n"cmd": "x"}', { line: 3 }],
  ["a wrong type", "id: /web\ncmd: sleep 9\nmem: lots", { line: 3, field: "mem" }],
  [
    "a rule of Marathon",
    "id: /web\ncmd: sleep 9\nconstraints:\n  - [rack, LIKE]",
    { field: expect.stringContaining("constraints") },
  ],
  ["a job", "name: a\ncommand: ls\nschedule: R//P1D", { message: expect.stringContaining("found one job") }],
  ["a list", "- {id: a, cmd: ls}\n- {id: b, cmd: ls}", { message: expect.stringContaining("found 2 definitions") }],
  ["a huge text", "#".repeat(70_000), { message: expect.stringContaining("limited to 64 KiB") }],
  ["too many values", `id: a\nargs: [${"a,".repeat(5_000)}]`, { message: expect.stringContaining("4000 lines") }],
])("rejects %s", async (_, text, error) => {
  expect(await readDefinition("app", text)).toEqual({ errors: [expect.objectContaining(error)], warnings: [] });
});
