import { rmSync } from "node:fs";
import { afterAll, expect, it, vi } from "vitest";
import { environmentOf } from "../../stacks/environment";
import type { PreviewStep } from "../cluster/slave-volumes";
import { stateDir } from "../host/paths";
import { machineSteps } from "./machine-steps";

vi.mock("../host/paths", async (original) => ({
  ...(await original<object>()),
  stateDir: (await import("node:fs")).mkdtempSync(`${(await import("node:os")).tmpdir()}/machine-steps-`),
}));
afterAll(() => rmSync(stateDir, { recursive: true }));

const type = "docker:index/container:Container";
const urn = `urn:pulumi:ci::drover::${type}::slave-001`;

/** @returns whether a preview was needed */
async function previews(steps: PreviewStep[] | undefined, { config = {}, id = "first", args = [] as string[] } = {}) {
  const preview = vi.fn(async () => steps);
  const environment = environmentOf("ci", { "drover:cloud": "docker", ...config });
  await machineSteps(environment, { deployment: { resources: [{ urn, type, id }] } }, args, preview);
  return preview.mock.calls.length > 0;
}

it("previews again only when something that machines depend on has changed", async () => {
  const deletion = [{ op: "delete", urn }];
  expect(await previews(undefined)).toBe(true);
  expect(await previews([{ op: "create", urn: "drover:index:MarathonApp::web" }])).toBe(true);
  expect(await previews([])).toBe(false);
  expect(await previews([], { config: { "drover:apps": '{"web":{"definition":"web.json"}}' } })).toBe(false);

  const fewer = { config: { "drover:slaves": "1" } };
  expect([await previews(deletion, fewer), await previews(deletion, fewer)]).toEqual([true, true]);
  expect(await previews(deletion, { args: ["--replace", urn] })).toBe(true);
  expect(await previews(deletion, { id: "second" })).toBe(true);
});
