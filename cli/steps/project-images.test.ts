import { rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { afterAll, beforeEach, expect, it, vi } from "vitest";
import type { Environment } from "../../stacks/environment";
import { imagesFile } from "../host/paths";
import { examplesUsedIn, type ImageSpec } from "../images/catalogue";
import { stackEnvironment } from "../pulumi/stack";
import { projectImages } from "./images";

vi.mock("../host/paths", async (original) => {
  const [{ mkdtempSync }, { tmpdir }] = await Promise.all([import("node:fs"), import("node:os")]);
  return { ...(await original<object>()), imagesFile: `${mkdtempSync(`${tmpdir()}/drover-images-`)}/images.json` };
});

beforeEach(() => rmSync(imagesFile, { force: true }));
afterAll(() => rmSync(dirname(imagesFile), { recursive: true }));

const local = stackEnvironment("local");
const hasPostgis = (environment?: Environment, requested?: ImageSpec[]) =>
  projectImages(environment, requested).some(({ name }) => name === "postgis");

it("omits PostGIS from a new project's `local`", () => {
  expect(hasPostgis(local)).toBe(false);
});

it("includes PostGIS in a set-up without an environment", () => {
  expect(hasPostgis()).toBe(true);
});

it("includes PostGIS when drover:apps runs it on Docker, but not on a cloud", () => {
  const workloads = stackEnvironment("workloads");
  expect(hasPostgis(workloads)).toBe(true);
  expect(hasPostgis({ ...stackEnvironment("azure"), apps: workloads.apps })).toBe(false);
});

it("includes PostGIS for a definition with exactly its tag", () => {
  expect(hasPostgis(local, examplesUsedIn([{ container: { image: "postgis:15-3.3" } }]))).toBe(true);
  expect(hasPostgis(local, examplesUsedIn([{ container: { image: "postgis/postgis:15-3.3" } }]))).toBe(false);
});

it("keeps PostGIS in a project that has recorded it, as every earlier release did", () => {
  writeFileSync(imagesFile, JSON.stringify({ images: { postgis: "drover/postgis:0123456789ab" } }));
  expect(hasPostgis(local)).toBe(true);
});
