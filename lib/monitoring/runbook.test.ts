import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { runbook } from "./runbook";

it.each(Object.entries(runbook))("docs/monitoring.md has the runbook entry of %s", (name, { meaning, steps }) => {
  expect(readFileSync("docs/monitoring.md", "utf8")).toContain(`| \`${name}\` | ${meaning} | ${steps.join(" ")} |`);
});
