import { setTimeout as delay } from "node:timers/promises";
import { expect, it } from "vitest";
import { stackExists } from "../../cli/pulumi/stack";
import { npm, RunningCommand, run, succeeded } from "../cluster/support/cli";
import { dockerObjectsOf, runningContainers } from "../cluster/support/engine";
import { useCopyOf } from "../cluster/support/environment-copy";
import { isSoak } from "./support/soak";

const kills = isSoak ? 50 : 10;

const ci = useCopyOf("ci");

/**
 * Kills a command at a random moment within its usual duration, then runs it again.
 * @returns false when it finished before the kill
 */
async function killAndRerun(command: string, args: string[], seconds: number): Promise<boolean> {
  const started = new RunningCommand("./drover", [command, ...args]);
  const ms = Math.round(Math.random() * seconds * 1000);
  const isRunning = await Promise.race([delay(ms, true), started.ended.then(() => false)]);
  if (isRunning) started.kill();
  console.log(`${command}: ${isRunning ? "killed after" : "finished within"} ${ms} ms`);
  await started.ended;
  await succeeded(npm(command, args));
  return isRunning;
}

it(`${kills} times \`up\` or \`down\` is killed at a random moment and run again`, {
  timeout: (kills + 4) * 240_000,
}, async () => {
  const up = await succeeded(npm("up", [ci]));
  const down = await succeeded(npm("down", [ci, "--yes"]));
  for (let killed = 0; killed < kills; ) {
    if (await killAndRerun("up", [ci], up.seconds)) killed++;
    expect(Object.keys(await runningContainers(ci))).toEqual(["front-door", "ops100", "slave-000"]);
    if (await killAndRerun("down", [ci, "--yes"], down.seconds)) killed++;
    expect(await dockerObjectsOf(ci)).toEqual([]);
    expect(await stackExists(ci)).toBe(false);
    const programs = () => run("pgrep", ["-af", `cmd/run/index.js .* --stack ${ci} `]).then(({ stdout }) => stdout);
    await expect.poll(programs, { timeout: 30_000, interval: 500 }).toBe("");
  }
});
