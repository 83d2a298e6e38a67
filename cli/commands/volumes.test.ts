import { Command } from "commander";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { SshConnection } from "../../operations/ssh/connection";
import { exitCodes } from "../command-line";
import { addVolumes } from "./volumes";

const { exec, close, connect, request } = vi.hoisted(() => ({
  exec: vi.fn(),
  close: vi.fn(),
  connect: vi.fn(),
  request: vi.fn(),
}));

vi.mock("../terminal/ask", () => ({ isConfirmed: async () => false }));
vi.mock("../cluster/cluster", () => {
  const machines = [0, 1].map((n) => ({ hostname: `slave-00${n}`, address: `10.0.0.2${n}`, instance: `i${n}` }));
  const cluster = { name: "test", outputs: { machines, ssh: { user: "admin", privateKey: "" } }, request };
  return { withCluster: (_: string, work: (cluster: unknown) => unknown) => work(cluster) };
});

let stdout = "";

beforeEach(() => {
  vi.resetAllMocks();
  stdout = "";
  vi.spyOn(process.stdout, "write").mockImplementation((chunk) => {
    stdout += chunk;
    return true;
  });
  vi.spyOn(process.stderr, "write").mockReturnValue(true);
  request.mockResolvedValue({ slaves: [0, 1].map((n) => ({ hostname: `10.0.0.2${n}`, active: n === 1 })) });
  vi.spyOn(SshConnection, "connect").mockImplementation(connect);
  connect.mockResolvedValue({ exec, close });
  exec.mockResolvedValue("done\n");
});

afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = undefined;
});

async function volumes(...words: string[]): Promise<number> {
  const drover = new Command().exitOverride();
  addVolumes(drover);
  await drover.parseAsync(["volumes", ...words], { from: "user" });
  return Number(process.exitCode ?? 0);
}

it.each([
  [["snapshot", "pgdata", "a; b"], "volumes.cjs snapshot pgdata 'a; b'"],
  [["remove-snapshot", "monday", "--yes"], "volumes.cjs remove-snapshot monday"],
])("%j runs the volume driver on an active slave", async (words, command) => {
  expect(await volumes(...words)).toBe(0);
  expect(connect.mock.calls).toMatchObject([[{ hostname: "slave-001" }, undefined]]);
  expect(exec.mock.calls).toEqual([[`docker exec volumes node /usr/local/lib/drover/${command}`, expect.any(Number)]]);
  expect([stdout, close.mock.calls.length]).toEqual(["done\n", 1]);
});

it("deletes no snapshot without confirmation", async () => {
  expect(await volumes("remove-snapshot", "monday")).toBe(process.stdin.isTTY ? exitCodes.failed : exitCodes.refused);
  expect(connect).not.toHaveBeenCalled();
});

it("reports the driver's error, and closes the connection", async () => {
  exec.mockRejectedValue(new Error("there is no volume pgdata"));
  await expect(volumes("snapshot", "pgdata", "monday")).rejects.toThrow("there is no volume pgdata");
  expect(close).toHaveBeenCalledOnce();
});

it("fails if no slave is active", async () => {
  request.mockResolvedValue({ slaves: [] });
  await expect(volumes("snapshot", "pgdata", "monday")).rejects.toThrow("no slave is active");
});
