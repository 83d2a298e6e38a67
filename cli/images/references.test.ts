import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { appImage, catalogue } from "./catalogue";
import { contextFiles } from "./references";

function contextOfApp(files: Record<string, string>): string[] {
  const project = mkdtempSync(join(tmpdir(), "drover-context-"));
  onTestFinished(() => rmSync(project, { recursive: true }));
  const folder = join(project, "apps", "shop");
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), text);
  }
  return contextFiles({ name: "shop", folder, stored: false }).map((file) => relative(folder, file));
}

const empty = (...files: string[]) => Object.fromEntries(files.map((file) => [file, ""]));

it("keeps an app's sources, pages and build output", () => {
  const kept = ["Dockerfile", "dist/app.js", "page/index.html", "posts/hello.md", "server.ts", "test/data.json"];
  expect(contextOfApp(empty(...kept, "README.md", "install.yaml", "node_modules/a/index.js"))).toEqual(kept);
});

it("applies an app's .dockerignore", () => {
  const files = { ...empty("Dockerfile", ".env", "src/a.js", "tmp/log"), ".dockerignore": "*\n!src" };
  expect(contextOfApp(files)).toEqual([".dockerignore", "Dockerfile", "src/a.js"]);
});

it("omits TypeScript and Markdown from Drover's own images", () => {
  const files = [...catalogue, appImage("miner"), appImage("sinatra")].flatMap(contextFiles);
  expect(files.filter((file) => /\.(ts|md)$/.test(file))).toEqual([]);
  expect(files.length).toBeGreaterThan(catalogue.length);
});
