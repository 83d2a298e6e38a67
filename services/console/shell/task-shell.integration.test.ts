import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TestMesos } from "@drover/lib/test/mesos";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { startHelper } from "./helper-task";
import { openShell } from "./task-shell";

let mesos: TestMesos;

beforeAll(async () => {
  mesos = await TestMesos.start("task-shell");
}, 120_000);

afterAll(() => mesos?.remove(), 60_000);

/** Restarts an agent with a launcher that is as slow as on a loaded host, so that input arrives before a shell starts. */
async function slowDownLauncher(agent) {
  const [original, slow] = [join(agent.programs, "libexec"), join(mesos.directory, "libexec")];
  const launcher = "mesos-containerizer";
  mkdirSync(slow);
  for (const name of readdirSync(original)) if (name !== launcher) symlinkSync(join(original, name), join(slow, name));
  writeFileSync(join(slow, launcher), `#!/bin/bash\nsleep 0.3\nexec ${original}/${launcher} "$@"\n`, { mode: 0o755 });
  await agent.end("SIGKILL");
  agent.start({ MESOS_LAUNCHER_DIR: slow });
  await waitFor("the agent to register", async () => (await agent.metric("slave/registered")) === 1);
}

/** Resizes a terminal continuously until its shell answers, and then asks for the final size. @returns all output */
async function resizeFromStart(terminal) {
  let rows = 0;
  let resizing = setInterval(() => terminal.resize({ columns: 80, rows: 1 + (rows++ % 50) }), 1);
  terminal.write(Buffer.from("echo early-$((40 + 2))\n"));
  let output = "";
  try {
    for await (const part of terminal.read()) {
      output += part;
      if (!resizing || !output.includes("early-42")) continue;
      clearInterval(resizing);
      resizing = undefined;
      terminal.resize({ columns: 123, rows: 77 });
      terminal.write(Buffer.from("stty size; exit\n"));
    }
    return output;
  } finally {
    clearInterval(resizing);
    terminal.end();
  }
}

it("a shell survives resizes while it starts, and receives early input", async () => {
  const [agent] = mesos.agents;
  await slowDownLauncher(agent);
  const { id } = await agent.json<{ id: string }>("/state");
  const task = await startHelper(mesos.masterUrl, id, "sleep 600");
  onTestFinished(task.end);

  // The race is brief, so a single shell could miss it.
  for (let shells = 0; shells < 10; shells++) {
    const terminal = await openShell(mesos.masterUrl, { id, url: agent.url }, task.id);
    expect(await resizeFromStart(terminal)).toContain("77 123");
  }
});
