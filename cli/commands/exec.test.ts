import { execFileSync } from "node:child_process";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { lineInTask } from "./exec";

/** The arguments that reach `docker exec` on a mock slave. */
function givenToDocker(command: readonly string[], hasTerminal: boolean): string[] {
  const bin = mkdtempSync(join(tmpdir(), "drover-slave-"));
  onTestFinished(() => rmSync(bin, { recursive: true }));
  const programs = {
    sudo: `exec "$@"`,
    docker: `if [ "$1" = ps ]; then [ "$4" != label=MESOS_TASK_ID=web.1 ] || echo c0ffee; else printf '%s\\0' "$@"; fi`,
  };
  for (const [name, text] of Object.entries(programs)) {
    writeFileSync(join(bin, name), `#!/bin/sh\n${text}\n`);
    chmodSync(join(bin, name), 0o755);
  }
  const line = lineInTask("web.1", command, hasTerminal);
  const env = { ...process.env, PATH: `${bin}:${process.env.PATH}` };
  return execFileSync("sh", ["-c", line], { env, encoding: "utf8" }).split("\0").slice(0, -1);
}

it("a command reaches the task's container unchanged", () => {
  const words = ["printf", "%s\n", "it's $HOME", '"two  spaces"'];
  expect(givenToDocker(words, false)).toEqual(["exec", "--interactive", "--tty=false", "c0ffee", ...words]);
  expect(givenToDocker(["ls | wc -l"], true)).toEqual([
    ...["exec", "--interactive", "--tty=true", "c0ffee"],
    ...["sh", "-c", "ls | wc -l"],
  ]);
});
