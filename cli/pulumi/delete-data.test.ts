import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { parse } from "yaml";
import { allowsDeleting } from "../../stacks/delete-data";
import { environmentIn } from "../config/environment";
import { addDeleteData, withDeleteData } from "./delete-data";

const file = (policy: string) => `encryptionsalt: v1:abc\nconfig:\n  drover:slaves: 2\n${policy}`;

it.each([
  ["no policy", "", {}, []],
  ["a map", "  drover:policy:\n    maximumSlaves: 7\n    deleteData: [app:/db]\n", { maximumSlaves: 7 }, ["app:/db"]],
  ["JSON text", `  drover:policy: '{"maximumSlaves":7}'\n`, { maximumSlaves: 7 }, []],
  ["a merge key", "  <<: { drover:policy: { maximumSlaves: 7 } }\n", { maximumSlaves: 7 }, []],
])("adds names to a file with %s and keeps everything else", (_, policy, kept, listed) => {
  expect(parse(addDeleteData("test", file(policy), ["slave:slave-001"]), { merge: true })).toEqual({
    encryptionsalt: "v1:abc",
    config: { "drover:slaves": 2, "drover:policy": { ...kept, deleteData: [...listed, "slave:slave-001"] } },
  });
});

it("never writes the user's file, and deletes its copy after a failed run", async () => {
  const folder = mkdtempSync(join(tmpdir(), "drover-delete-data-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const own = join(folder, "Pulumi.test.yaml");
  writeFileSync(own, file(""));
  let copy = "";
  const run = withDeleteData("test", own, ["volume:postgis"], async (args) => {
    copy = args[1] ?? "";
    expect(readFileSync(copy, "utf8")).toContain("volume:postgis");
    expect(readFileSync(own, "utf8")).toBe(file(""));
    throw new Error("the update failed");
  });
  await expect(run).rejects.toThrow("the update failed");
  expect(existsSync(copy)).toBe(false);
});

it.each(["postgis", "volume:*", "app:db", "slave:", "tape:a"])("rejects %s in drover:policy.deleteData", (name) => {
  const yaml = readFileSync("stacks/Pulumi.ci.yaml", "utf8");
  expect(() => environmentIn("ci", addDeleteData("ci", yaml, [name as never]))).toThrow(/deleteData.*volume:<name>/);
});

it("permits only the named data, and with confirmRemoval everything except apps and the shared volume", () => {
  const named = { deleteData: ["volume:a"], confirmRemoval: false };
  const confirmed = { deleteData: [], confirmRemoval: true };
  const names = ["volume:a", "volume:b", "slave:a", "pool:a", "disk:a", "app:/a", "shared-volume:a"] as const;
  expect(names.filter((name) => allowsDeleting(named, name))).toEqual(["volume:a"]);
  expect(names.filter((name) => !allowsDeleting(confirmed, name))).toEqual(["app:/a", "shared-volume:a"]);
});
