import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { isConfirmed } from "../terminal/ask";
import { confirmRestore } from "./confirm";

vi.mock("../terminal/ask");

const losses = [{ name: "volume:pgdata", what: "its files" } as const];
const wasTerminal = process.stdin.isTTY;
let printed: string;
beforeEach(() => {
  printed = "";
  vi.mocked(isConfirmed).mockReset();
  vi.spyOn(process.stderr, "write").mockImplementation((text) => {
    printed += text;
    return true;
  });
});
afterEach(() => {
  process.stdin.isTTY = wasTerminal;
  vi.restoreAllMocks();
});

it("without a terminal, --yes does not delete data, and the error has both ways forward", async () => {
  process.stdin.isTTY = false;
  expect(await confirmRestore("prod", losses, { yes: true, deleteData: ["volume:other"] })).toBe(2);
  expect(printed).toMatch(/add: --delete-data volume:pgdata\n.*add: --skip volume:pgdata\n/);
  expect(await confirmRestore("prod", losses, { yes: true, deleteData: ["volume:pgdata"] })).toBeUndefined();
  expect(isConfirmed).not.toHaveBeenCalled();
});

it("in a terminal, it prompts for the restore, and for a data loss even with --yes", async () => {
  process.stdin.isTTY = true;
  vi.mocked(isConfirmed).mockResolvedValueOnce(true).mockResolvedValueOnce(false);
  expect(await confirmRestore("prod", [], { yes: false, deleteData: [] })).toBeUndefined();
  expect(await confirmRestore("prod", losses, { yes: true, deleteData: [] })).toBe(1);
  expect(vi.mocked(isConfirmed).mock.calls.flat()).toEqual(["Restore prod?", "Delete this data and restore prod?"]);
});
