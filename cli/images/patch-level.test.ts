import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeEach, expect, it } from "vitest";
import { shouldRaise } from "../commands/patch";
import { patchDate } from "../host/versions";
import { baseImagesOf } from "./base-image";
import { patchLevel, raisePatchLevel } from "./patch-level";

const folder = mkdtempSync(join(tmpdir(), "patch-level-"));
const file = join(folder, "patch-level");
beforeEach(() => rmSync(file, { force: true }));
afterAll(() => rmSync(folder, { recursive: true }));

it("never falls below the release's patch level", () => {
  expect(patchLevel(file)).toBe(patchDate);
  writeFileSync(file, "2020-01-01T00:00:00Z\n");
  expect(patchLevel(file)).toBe(patchDate);
});

it("is raised, and never lowered by a slow clock", () => {
  expect(raisePatchLevel(new Date("2099-05-01T10:00:00.123Z"), file)).toBe("2099-05-01T10:00:00Z");
  expect(raisePatchLevel(new Date("2099-04-01T10:00:00Z"), file)).toBe("2099-05-01T10:00:00Z");
});

it.each(["", "soon", "2099-02-30T00:00:00Z", "2099-01-01T00:00:00Z\nRUN true"])("rejects %j", (text) => {
  writeFileSync(file, text);
  expect(() => patchLevel(file)).toThrow(`${file} must contain one UTC time`);
});

it.each([
  ["2099-01-01T12:00:00Z", {}, true],
  ["2099-01-02T00:00:00Z", {}, false],
  ["2099-01-02T00:00:00Z", { force: true }, true],
  ["2098-01-01", { keepLevel: true }, false],
])("a day later, the level %s with %j is raised: %s", (level, options, expected) => {
  expect(shouldRaise(level, new Date("2099-01-02T12:00:00Z"), options)).toBe(expected);
});

it("refreshes only the Debian base images that a Dockerfile uses", () => {
  const stages = "from --platform=linux/amd64 debian:bookworm-slim AS build\nFROM nginx\n# FROM debian:trixie-slim";
  expect(baseImagesOf(stages)).toEqual(["debian:bookworm-slim"]);
});
