import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { acceptHostKey, copyPins } from "./known-hosts";

/** A public key in SSH's wire format with some bytes for a key. */
function wireKey(bytes: string, type = "ssh-ed25519"): Buffer {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(type.length);
  return Buffer.concat([length, Buffer.from(type), Buffer.from(bytes)]);
}

let folder = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "known-hosts-"));
});
afterEach(() => rmSync(folder, { recursive: true }));

it("pins a machine's first key and rejects a different one", () => {
  const file = join(folder, "sub", "known_hosts");
  expect(acceptHostKey(file, "ops100.aaa", wireKey("one"))).toBe(true);
  expect(acceptHostKey(file, "ops100.aaa", wireKey("one"))).toBe(true);
  expect(acceptHostKey(file, "ops100.aaa", wireKey("two"))).toBe(false);
  expect(readFileSync(file, "utf8").trim().split("\n")).toHaveLength(1);
  expect(statSync(file).mode & 0o777).toBe(0o600);
});

it("accepts a new key for a recreated machine, which has a new alias", () => {
  const file = join(folder, "known_hosts");
  expect(acceptHostKey(file, "ops100.aaa", wireKey("one"))).toBe(true);
  expect(acceptHostKey(file, "ops100.bbb", wireKey("two"))).toBe(true);
});

it("keeps both pins when the file's last line has no line end", () => {
  const file = join(folder, "known_hosts");
  writeFileSync(file, `ops100.aaa ssh-ed25519 ${wireKey("one").toString("base64")}`);
  acceptHostKey(file, "ops110.aaa", wireKey("two"));
  expect(acceptHostKey(file, "ops100.aaa", wireKey("one"))).toBe(true);
  expect(acceptHostKey(file, "ops110.aaa", wireKey("one"))).toBe(false);
});

it("rejects an unknown key at the first connection to an alias with copied pins", () => {
  const file = join(folder, "known_hosts");
  acceptHostKey(file, "ops100.10.0.0.1", wireKey("one"));
  copyPins(file, "ops100.10.0.0.1", "ops100.aaa");
  expect(acceptHostKey(file, "ops100.aaa", wireKey("two"))).toBe(false);
  expect(acceptHostKey(file, "ops100.aaa", wireKey("one"))).toBe(true);
});
