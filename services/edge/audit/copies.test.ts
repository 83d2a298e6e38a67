import { appendFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ownAuditFile } from "@drover/lib/auth-api";
import { listen } from "@drover/lib/http/server";
import { createLogger } from "@drover/lib/log";
import { expect, it, onTestFinished, vi } from "vitest";
import { AuditFiles } from "./audit-files";
import { AuditCopies, trimAuditLog } from "./copies";
import { lastEntries } from "./entries";

// Only root may give a file to HAProxy's group.
vi.mock("../haproxy/worker-access", () => ({ letWorkersWrite: async () => {} }));

const keptBytes = 16_000;
const lineBytes = 200;

async function machine() {
  const folder = mkdtempSync(join(tmpdir(), "drover-audit-"));
  const files = await AuditFiles.open(folder);
  const peers: string[] = [];
  const copies = new AuditCopies(
    files,
    { peers, credentials: [{ user: "audit", password: "secret" }] },
    createLogger("test", "silent"),
  );
  const server = await listen(
    copies.before(() => {}),
    0,
    "127.0.0.1",
  );
  onTestFinished(async () => {
    await server.close(0);
    rmSync(folder, { recursive: true });
  });
  const log = (ms: number) => {
    const line = JSON.stringify({ id: `${ms}`, ms, user: "", path: "/", subject: "" });
    appendFileSync(join(folder, ownAuditFile), `\n${line.padEnd(lineBytes - 1)}`);
  };
  const times = async () => (await lastEntries(files, 10_000, "")).map(({ time }) => Date.parse(time));
  return { files, copies, peers, log, times, url: `http://127.0.0.1:${server.port}` };
}

type Machine = Awaited<ReturnType<typeof machine>>;

const range = (from: number, to: number) => Array.from({ length: to - from + 1 }, (_, index) => from + index);

async function logAndTrim({ log, files }: Machine, from: number, to: number): Promise<void> {
  for (const ms of range(from, to)) {
    log(ms);
    if (ms % 5 === 0 || ms === to) await trimAuditLog(files, keptBytes);
  }
}

it("keeps the newest entries up to the limit, without gaps", async () => {
  const one = await machine();
  await logAndTrim(one, 1, 80);
  expect(await one.times()).toEqual(range(1, 80));
  await logAndTrim(one, 81, 200);
  expect(await one.times()).toEqual(range(121, 200));
});

it("keeps a large file of an earlier release until newer entries fill the limit", async () => {
  const one = await machine();
  range(1, 299).forEach(one.log);
  await logAndTrim(one, 300, 379);
  expect(await one.times()).toEqual(range(1, 379));
  await logAndTrim(one, 380, 380);
  expect(await one.times()).toEqual(range(301, 380));
});

it("does not copy a deleted file back from a peer, unless it has new entries", async () => {
  const [busy, quiet] = [await machine(), await machine()];
  busy.peers.push(quiet.url);
  quiet.log(1);
  await busy.copies.catchUp();
  expect(await busy.times()).toEqual([1]);
  await logAndTrim(busy, 101, 200);
  await busy.copies.catchUp();
  expect(await busy.times()).toEqual(range(121, 200));
  quiet.log(300);
  await busy.copies.catchUp();
  expect(await busy.times()).toEqual([1, ...range(121, 200), 300]);
});
