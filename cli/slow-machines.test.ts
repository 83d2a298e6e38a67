import { once } from "node:events";
import { createServer } from "node:net";
import { runScript } from "@drover/lib/backup/machine-access";
import type { SshTarget } from "@drover/lib/ssh/connection";
import { generateKeyPair } from "@drover/lib/ssh/key-pair";
import { targetAt } from "@drover/lib/ssh/test/target";
import { useReadyTimeout } from "@drover/lib/ssh/timeouts";
import { Server } from "ssh2";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { queryBackupService } from "./backup/service";
import { Diagnostics } from "./diagnose/diagnostics";
import { collectFromMachine } from "./diagnose/machine";

// Six times the default, so every wait for a machine is six times as long.
beforeEach(() => useReadyTimeout(1800));
afterEach(() => {
  vi.useRealTimers();
  useReadyTimeout(300);
});

async function diagnose(machine: SshTarget): Promise<void> {
  const diagnostics = new Diagnostics(String);
  await collectFromMachine("slave", machine, diagnostics, Number.POSITIVE_INFINITY);
  throw new Error(diagnostics.missing.join());
}

it.each([
  ["backup", 90, (machine: SshTarget) => queryBackupService([machine])],
  ["diagnose", 60, diagnose],
])("%s waits %i s for a login", async (_command, seconds, run) => {
  const server = createServer((socket) => socket.on("error", () => {}));
  const machine = await targetAt(server);
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  const failed = vi.fn();
  const greeted = once(server, "connection").then(([socket]) => once(socket, "data"));
  const ended = run(machine).catch(failed);
  await greeted;

  await vi.advanceTimersByTimeAsync(seconds * 1000 - 1);
  expect(failed).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(1);
  await ended;
  expect(String(failed.mock.calls)).toContain("Timed out while waiting for handshake");
});

it("a script of a backup or a restore gets six times its timeout", async () => {
  const server = new Server({ hostKeys: [generateKeyPair().private] }, (client) => {
    client.on("error", () => {}).on("authentication", (login) => login.accept());
    client.on("session", () => {});
  });
  await expect(runScript(await targetAt(server), "true", 10)).rejects.toThrow("timed out after 0.06 s");
});
