import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { edited, editsOf, environmentWithData, seed } from "./support/edits";
import { testProject } from "./support/test-project";

// test/program/environment-edits.integration.test.ts tries every edit against mocks. This samples them through the real CLI.

const holdsData = /:(Volume|BlockVolume|GlusterVolume|MarathonApp)::/;

/** The data guards must hold by themselves. */
const withoutPolicies = "  drover:policy: { previewFirst: false }\n";

it("plain `pulumi preview` of an edited file fails, or deletes no data", async () => {
  const original = environmentWithData("openstack");
  const project = await testProject("shop", (parse(original) as { config: Record<string, unknown> }).config);
  const up = await project.run("up", "--yes", "--skip-preview");
  expect(up.ok, up.output).toBe(true);
  const file = join(project.folder, "stacks", "Pulumi.shop.yaml");
  const salt = /^encryptionsalt: .*\n/m.exec(readFileSync(file, "utf8"))?.[0];

  const lineOf = (part: string) => original.split("\n").findIndex((line) => line.includes(part)) + 1;
  const harmless = { slip: "rename the key", line: lineOf("ledger:") };
  const edits = [
    harmless,
    { slip: "unindent", line: lineOf("drover:apps") },
    { slip: "rename the key", line: lineOf("orders:") },
    ...fc.sample(fc.constantFrom(...editsOf(original).filter(({ slip }) => slip === "delete")), { seed, numRuns: 2 }),
  ];
  for (const edit of edits) {
    writeFileSync(file, `${salt}${edited(original, [edit]).trimEnd()}\n${withoutPolicies}`);
    const { ok, output } = await project.run("preview", "--json");
    if (!ok && edit !== harmless) {
      expect(output).toMatch(/cannot be used|without deleting data|invalid YAML file/);
      continue;
    }
    expect(ok, output).toBe(true);
    const { steps } = JSON.parse(output) as { steps: { op: string; urn: string }[] };
    const lost = steps.filter(({ op, urn }) => /delete|replace/.test(op) && holdsData.test(urn));
    // A renamed app is a new resource for the same id, whose provider then keeps the app.
    const isRecreated = steps.some(({ op, urn }) => op === "create" && /:MarathonApp::ledgers$/.test(urn));
    expect(
      lost.filter(({ urn }) => !(isRecreated && urn.endsWith("::ledger"))),
      JSON.stringify(edit),
    ).toEqual([]);
  }
}, 600_000);
