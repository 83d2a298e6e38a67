import { chmodSync, existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { main } from "./main";

const folder = vi.hoisted(() => {
  const path = `${process.env.TMPDIR ?? "/tmp"}/drover-main-${process.pid}`;
  process.env.DROVER_STATE_DIR = `${path}/state`;
  return path;
});
const bin = mkdtempSync(`${folder}-bin-`);
const called = join(bin, "called");
const path = process.env.PATH;
let printed: string;

/** In place of every command that could change anything: notes that it was called. */
beforeAll(() => {
  for (const command of ["docker", "pulumi", "sh", "env", "ssh", "sudo", "apt-get", "curl"]) {
    writeFileSync(join(bin, command), `#!/bin/bash\necho "${command} $*" >>'${called}'\nexit 1\n`);
    chmodSync(join(bin, command), 0o755);
  }
});
afterAll(() => {
  for (const path of [bin, folder]) rmSync(path, { recursive: true, force: true });
});

beforeEach(() => {
  process.env.PATH = bin;
  printed = "";
  for (const stream of [process.stdout, process.stderr]) {
    vi.spyOn(stream, "write").mockImplementation((text) => {
      printed += text;
      return true;
    });
  }
});
afterEach(() => {
  vi.restoreAllMocks();
  process.env.PATH = path;
  process.exitCode = undefined;
});

it.each([
  ["down --help", 0, "drover down ci --yes"],
  ["down --yes --help", 0, "drover down ci --yes"],
  ["help down", 0, "drover down ci --yes"],
  ["down --dry-run", 2, "unknown option '--dry-run'"],
  ["down --stack=ci", 2, "unknown option '--stack=ci'"],
  ["down --yess", 2, "(Did you mean --yes?)"],
  ["down --yes cii", 2, 'there is no environment "cii", did you mean ci?'],
  ["down --yes ci local", 2, "too many arguments"],
  ["down", 2, "--yes to remove local"],
  ["--yes down", 2, "unknown option '--yes'"],
  ["dwon --yes", 2, "(Did you mean down?)"],
  ["remove web", 2, "--yes to remove web"],
  ["scale web some", 2, "it must be a whole number from 0"],
  ["apps -e cii", 2, 'there is no environment "cii", did you mean ci?'],
  ["ssh marss/ops100", 2, 'there is no environment "marss"'],
  ["init --cloud aws prod", 2, "it must be one of docker, azure, openstack"],
  ["up --refresh", 2, "unknown option '--refresh'"],
  ["", 2, "Usage: drover"],
])("`drover %s` ends with %i and touches nothing", async (line, code, words) => {
  await main(line.split(" ").filter((arg) => arg !== ""));
  expect(printed).toContain(words);
  expect(process.exitCode).toBe(code);
  expect(existsSync(called)).toBe(false);
});

it.each(["dry_run", "stack"])("`npm run down --%s -- --yes` touches nothing either", async (flag) => {
  vi.stubEnv(`npm_config_${flag}`, "true");
  await main(["down", "--yes"]).finally(() => vi.unstubAllEnvs());
  expect(printed).toContain("which npm did not pass on");
  expect(existsSync(called)).toBe(false);
});

it("rejects a DROVER_ENV that names no environment, unless the command names another", async () => {
  vi.stubEnv("DROVER_ENV", "cii");
  onTestFinished(() => void vi.unstubAllEnvs());
  await main(["down", "--yes"]);
  expect(printed).toContain('DROVER_ENV is invalid: there is no environment "cii", did you mean ci?');
  expect(process.exitCode).toBe(2);
  await main(["down", "ci"]);
  expect(printed).toContain("--yes to remove ci");
  expect(existsSync(called)).toBe(false);
});

it("takes the default environment from DROVER_ENV", async () => {
  vi.stubEnv("DROVER_ENV", "secure");
  await main(["down"]).finally(() => vi.unstubAllEnvs());
  expect(printed).toContain("--yes to remove secure");
});

it("a whole command line does reach them", async () => {
  await main(["down", "ci", "--yes"]);
  expect(process.exitCode).toBe(1);
  expect(existsSync(called)).toBe(true);
});
