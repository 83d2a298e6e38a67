import { rmSync } from "node:fs";
import { afterAll, afterEach, beforeEach, expect, it, vi } from "vitest";
import { selectEnvironment } from "./environments";
import { program } from "./program";

const stateDir = vi.hoisted(() => {
  process.env.DROVER_STATE_DIR = `${process.env.TMPDIR ?? "/tmp"}/drover-command-line-${process.pid}`;
  return process.env.DROVER_STATE_DIR;
});
let printed: string;

beforeEach(() => {
  printed = "";
  vi.stubEnv("DROVER_ENV", "");
  for (const stream of [process.stdout, process.stderr]) {
    vi.spyOn(stream, "write").mockImplementation((text) => {
      printed += text;
      return true;
    });
  }
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  selectEnvironment(undefined);
});
afterAll(() => rmSync(stateDir, { recursive: true, force: true }));

const run = (line: string) => program(line.split(" ")).parseAsync(line.split(" "), { from: "user" });

/** Parses a command line without running the command. Returns the option's value, then the arguments. */
async function parse(line: string): Promise<unknown[]> {
  const drover = program(line.split(" "));
  let received: unknown[] = [];
  for (const command of drover.commands) {
    command.action(() => {
      received = [command.opts().environment, ...command.processedArgs];
    });
  }
  await drover.parseAsync(line.split(" "), { from: "user" });
  return received;
}

it.each([
  ["up", ["local", "local"]],
  ["up ci", ["ci", "ci"]],
  ["up -e ci", ["ci", "ci"]],
  ["-e ci up", ["ci", "ci"]],
  ["up ci -e ci", ["ci", "ci"]],
  ["-e ci drain slave-000", ["ci", "slave-000"]],
  ["ssh ci/ops100", ["ci", "ops100", []]],
  ["ssh -e ci ops100 grep -e x", ["ci", "ops100", ["grep", "-e", "x"]]],
  ["ssh ops100 -e ci uptime", ["ci", "ops100", ["uptime"]]],
])("resolves the environment of `drover %s`", async (line, expected) => {
  expect(await parse(line)).toEqual(expected);
});

it.each(["down ci -e local", "-e ci down -e local", "ssh -e ci local/ops100"])("rejects `drover %s`", async (line) => {
  await expect(parse(line)).rejects.toThrow("more than one environment is named");
});

it("prefers -e to DROVER_ENV, and DROVER_ENV to the selection", async () => {
  await run("use ci");
  expect(await parse("status")).toEqual(["ci", "ci"]);
  expect(printed).toContain("Environment: ci (selected)");
  vi.stubEnv("DROVER_ENV", "secure");
  expect(await parse("status")).toEqual(["secure", "secure"]);
  expect(await parse("status -e local")).toEqual(["local", "local"]);
});

it.each(["down --yes", "replace ops100 -y", "up --delete-data volume:db"])(
  "rejects `drover %s` on the selected environment unless it is named",
  async (line) => {
    await run("use ci");
    await expect(parse(line)).rejects.toThrow("Name it: -e ci");
    expect((await parse(`${line} -e ci`))[0]).toBe("ci");
  },
);

it("rejects a selection whose file was deleted, until it is cleared", async () => {
  selectEnvironment("deleted");
  await expect(parse("status")).rejects.toThrow("the selected environment is invalid");
  await run("use --clear");
  expect(await parse("status")).toEqual(["local", "local"]);
});

it("lists environments with their cloud and marks the default", async () => {
  selectEnvironment("azure");
  await run("environments");
  expect(printed).toMatch(/^azure \* +azure$/m);
  expect(printed).toMatch(/^local +docker$/m);
});
