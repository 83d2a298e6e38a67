import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { findProjectRoot } from "./roots";

function tree(...files: string[]): (path: string) => string {
  const top = realpathSync(mkdtempSync(join(tmpdir(), "drover-roots-")));
  onTestFinished(() => rmSync(top, { recursive: true }));
  for (const file of files) {
    mkdirSync(dirname(join(top, file)), { recursive: true });
    writeFileSync(join(top, file), "");
  }
  return (path) => join(top, path);
}

it("finds the project of an installed package from a subfolder", () => {
  const at = tree("shop/Pulumi.yaml", "shop/node_modules/drover/package.json", "shop/apps/web/package.json");
  expect(findProjectRoot(at("shop/apps/web"), at("shop/node_modules/drover"))).toBe(at("shop"));
});

it("finds a project below hoisted node_modules", () => {
  const at = tree("infra/Pulumi.yaml", "node_modules/drover/package.json");
  expect(findProjectRoot(at("infra"), at("node_modules/drover"))).toBe(at("infra"));
});

it("ignores an unrelated project above the installation", () => {
  const at = tree("Pulumi.yaml", "shop/node_modules/drover/package.json");
  expect(findProjectRoot(at("shop"), at("shop/node_modules/drover"))).toBe(at("shop"));
});

it("uses a checkout from any directory, unless that directory's project links to it", () => {
  const at = tree("drover/Pulumi.yaml", "shop/Pulumi.yaml", "shop/node_modules/.keep");
  expect(findProjectRoot(at("shop"), at("drover"))).toBe(at("drover"));
  symlinkSync(at("drover"), at("shop/node_modules/drover"));
  expect(findProjectRoot(at("shop"), at("drover"))).toBe(at("shop"));
});
