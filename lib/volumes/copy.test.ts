import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { agentFolder } from "../../components/core/ports";
import type { SshTarget } from "../ssh/connection";
import { overSsh, withVolumeCopy } from "./copy";
import { localSlave } from "./test/local-slave";

// The system's Python, as on a slave. A version manager's wrapper would take most of each test's time.
vi.stubEnv("PATH", `/usr/bin:${process.env.PATH}`);

const volume = { role: "shop", persistenceId: "shop_db#my data#1" };
const isRoot = process.getuid?.() === 0;
let folder: string;
const pathOn = (slave: string) => join(folder, slave, "volumes/roles/shop", volume.persistenceId);
const run = (slave: string, script: string) =>
  execFileSync("bash", ["-ec", script], { cwd: pathOn(slave), encoding: "utf8" });
const setAttribute = (value: string) => `python3 -c 'import os; os.setxattr("file", "user.kind", b"${value}")'`;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "volume-copy-"));
  for (const slave of ["a", "b"]) mkdirSync(pathOn(slave), { recursive: true });
  run(
    "a",
    `echo rows >file; ln file hard; ln -s /nowhere link; mkfifo pipe; mkdir -m 1750 empty; echo x >$'odd\\n\\xff name'
    truncate -s 1G sparse; echo end >>sparse; ${setAttribute("table")}; ${isRoot ? "chown -h 70:71 . file link" : ":"}
    python3 -c 'import socket; socket.socket(socket.AF_UNIX).bind("socket")'; chmod 4640 file; chmod 700 .`,
  );
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

function copy(onTarget?: (command: string) => string, onSource?: (command: string) => string): Promise<void> {
  const slave = (name: string, rewrite?: (command: string) => string) =>
    localSlave({ hostname: name, address: name }, join(folder, name), rewrite);
  const pairs = [{ from: volume, to: volume }];
  return withVolumeCopy(slave("a", onSource), slave("b", onTarget), pairs, (prepared) => prepared.run(() => {}));
}

const afterExtracting = (script: string) => (command: string) =>
  command.includes("--extract") ? `${command} && cd '${pathOn("b")}' && ${script}` : command;

it("copies contents, owners, modes, times, links, holes and extended attributes", async () => {
  await copy();
  const describe = `find . ! -type s -printf '%p %y %m %U:%G %n %T@ %l\\n' | LC_ALL=C sort; cat file; tail -c 4 sparse
    python3 -c 'import os; print(os.getxattr("file", "user.kind"))'`;
  expect(run("b", describe)).toBe(run("a", describe));
  expect(Number(run("b", "du -k sparse | cut -f 1"))).toBeLessThan(1024);
});

it.each([
  ["a changed byte", "cp -p file ../old && echo rowz >file && chmod 4640 file && touch -r ../old file"],
  [
    "a byte in a hole",
    "touch -r sparse ../old && echo x | dd of=sparse seek=999 conv=notrunc && touch -r ../old sparse",
  ],
  ["a missing file", "touch -r . ../old && rm pipe && touch -r ../old ."],
  ["another mode", "chmod 600 file"],
  ["another extended attribute", setAttribute("index")],
  ["a lost hard link", "touch -r . ../old && rm hard && cp -a file hard && touch -r ../old ."],
])("rejects a copy with %s", async (_, damage) => {
  await expect(copy(afterExtracting(damage))).rejects.toThrow(/the copy on b differs from the original on a/);
});

it("fails when the target stops reading", async () => {
  run("a", "head -c 20M /dev/urandom >large");
  const full = (command: string) => (command.includes("--extract") ? "echo No space left >&2; exit 2" : command);
  await expect(copy(full)).rejects.toThrow("No space left");
});

it("fails when the source cannot be read", async () => {
  const broken = (command: string) =>
    command.includes("--create") ? `${command}; echo I/O error >&2; exit 2` : command;
  await expect(copy(undefined, broken)).rejects.toThrow("I/O error");
});

it("copies nothing to a disk that is too small", async () => {
  const small = (command: string) => (command.includes("df ") ? "echo 1024" : command);
  await expect(copy(small)).rejects.toThrow(/b has 0 MB of disk space free, and the data needs 1 MB/);
  expect(run("b", "ls -A")).toBe("");
});

it("finds a slave's volumes in its agent's work directory", () => {
  expect(overSsh({} as SshTarget).agentFolder).toBe(agentFolder);
});
