import { execFileSync } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { mesosPrograms } from "@drover/lib/test/mesos-programs";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, beforeAll, expect, it } from "vitest";
import { TestExecutors } from "./test/test-executors";

/** The uid of Debian's user `nobody`. */
const NOBODY = 65_534;

let executors: TestExecutors;
/** An agent that no test restarts. */
let undisturbed: TestExecutors;
let files: string;
let server: Server;
let url: string;

beforeAll(async () => {
  // Runs for longer than the executor's connect timeout, beside all other tests.
  undisturbed = await TestExecutors.start("executors-slow");
  await undisturbed.launch("slow", { command: { value: "sleep 11; exit 7" } });
  files = mkdtempSync(join(tmpdir(), "executors-files-"));
  chmodSync(files, 0o755);
  server = createServer((request, response) => {
    response.statusCode = request.url === "/data.txt?v=1" ? 200 : 404;
    response.end("data");
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  // Other users can't reach the cache in root's home, where the programs are.
  execFileSync("cp", ["-a", await mesosPrograms(), join(files, "programs")]);
  chmodSync(join(files, "programs"), 0o755);
  const flags = { MESOS_SWITCH_USER: "true", MESOS_LAUNCHER_DIR: join(files, "programs/libexec") };
  executors = await TestExecutors.start("executors-command", flags);
  chmodSync(executors.agent.workDir, 0o755);
}, 90_000);
afterAll(async () => {
  await Promise.all([executors?.remove(), undisturbed?.remove()]);
  server.close();
  rmSync(files, { recursive: true });
});

it("a command runs in its sandbox and reports its exit status", async () => {
  const environment = { variables: [{ name: "GREETING", value: "a b" }] };
  await executors.launch("good", {
    command: { value: 'pwd; echo "$MESOS_SANDBOX $GREETING"; echo oops >&2', environment },
  });
  await executors.launch("bad", { command: { shell: false, value: "sh", arguments: ["name", "-c", "exit 3"] } });
  await executors.launch("none", { command: { shell: false, value: "/no-such-program" } });
  expect(await executors.reached("good", "TASK_FINISHED")).toMatchObject({ message: "Command exited with status 0" });
  expect(await executors.reached("bad", "TASK_FAILED")).toMatchObject({ message: "Command exited with status 3" });
  expect((await executors.reached("none", "TASK_FAILED")).message).toContain("/no-such-program");
  expect(executors.statesOf("good")).toEqual(["TASK_STARTING", "TASK_RUNNING", "TASK_FINISHED"]);
  const sandbox = executors.sandbox("good");
  expect(executors.read("good", "stdout")).toBe(`${sandbox}\n${sandbox} a b\n`);
  expect(executors.read("good", "stderr")).toBe("oops\n");
});

it("a kill terminates all of a command's processes, with SIGKILL if necessary", async () => {
  const marker = `100${process.pid}`;
  const command = { value: `trap '' TERM; sleep ${marker} & echo up; while :; do sleep 0.1; done` };
  await executors.launch("ignores-term", { command });
  await executors.reached("ignores-term", "TASK_RUNNING");
  await waitFor("its trap", () => executors.read("ignores-term", "stdout") === "up\n");
  await executors.kill("ignores-term", 1);
  const killed = await executors.reached("ignores-term", "TASK_KILLED");
  expect(killed.message).toBe("Command terminated with signal Killed");
  const isGone = () => !execFileSync("ps", ["-eo", "args"], { encoding: "utf8" }).includes(`sleep ${marker}`);
  await waitFor("its processes to exit", isGone);
});

it("a killed command is TASK_KILLED even when it exits 0", async () => {
  await executors.launch("graceful", { command: { value: "trap 'exit 0' TERM; echo up; sleep 1000 & wait" } });
  await executors.reached("graceful", "TASK_RUNNING");
  await waitFor("its trap", () => executors.read("graceful", "stdout") === "up\n");
  await executors.kill("graceful", 2);
  expect(await executors.reached("graceful", "TASK_KILLED")).toMatchObject({ message: "Command exited with status 0" });
});

it("programs under a shell get the grace period, and SIGKILL after it", async () => {
  const underShell = (onTerm: string) => ({
    command: { value: `sh -c 'trap "${onTerm}" TERM; echo up >&2; while :; do sleep 0.1; done' | cat` },
  });
  await executors.launch("saving", underShell("sleep 0.5; echo saved > saved; exit"));
  await executors.launch("ignoring", underShell(""));
  for (const id of ["saving", "ignoring"]) {
    await executors.reached(id, "TASK_RUNNING");
    await waitFor("its trap", () => executors.read(id, "stderr") === "up\n");
  }
  // Longer than the test may run: the task ends when its last process does.
  await executors.kill("saving", 600);
  await executors.kill("ignoring", 1);
  await executors.reached("saving", "TASK_KILLED");
  expect(executors.read("saving", "saved")).toBe("saved\n");
  await executors.reached("ignoring", "TASK_KILLED");
});

it("fetched files belong to the command's user", async () => {
  mkdirSync(join(files, "folder"));
  writeFileSync(join(files, "folder/inner"), "inner");
  execFileSync("tar", ["-C", files, "-czf", join(files, "packed.tgz"), "folder"]);
  const uris = [
    { value: join(files, "packed.tgz") },
    { value: `${url}/data.txt?v=1`, cache: true },
    { value: `file://${files}/folder/inner`, executable: true, output_file: "bin/run" },
  ];
  const command = { value: "id -un; cat folder/inner data.txt; test -x bin/run && touch mine", user: "nobody", uris };
  for (const id of ["first", "from-cache"]) {
    await executors.launch(id, { command });
    await executors.reached(id, "TASK_FINISHED");
    expect(executors.read(id, "stdout")).toMatch(/nobody\ninnerdata$/);
    const sandbox = executors.sandbox(id);
    const owners = readdirSync(sandbox, { recursive: true, encoding: "utf8" }).map(
      (file) => statSync(join(sandbox, file)).uid,
    );
    expect(new Set(owners)).toEqual(new Set([NOBODY]));
  }
});

it("the fetcher never writes outside the sandbox, and logs failures to stderr", async () => {
  const known = join(files, "known");
  writeFileSync(known, "known");
  const archives = `ln -s ${files} way; ln -s ${files}/stolen nowhere; tar -cf link.tar way nowhere
    tar -Pcf up.tar ../$(basename ${files})/known; echo x > a; ln a b; tar -Pcf hard.tar --transform 'flags=h;s,.*,${known},' a b`;
  execFileSync("sh", ["-ec", archives], { cwd: files });
  const archive = (name: string) => ({ value: join(files, `${name}.tar`) });
  const invalid = {
    missing: [{ value: `${url}/missing` }],
    "by-link": [archive("link"), { value: known, output_file: "way/stolen" }],
    "by-name": [archive("up")],
    "by-hard-link": [archive("hard")],
    "by-output": [{ value: known, output_file: "../stolen" }],
  };
  for (const [id, uris] of Object.entries(invalid)) {
    await executors.launch(id, { command: { value: "true", user: "nobody", uris } });
    expect((await executors.reached(id, "TASK_FAILED")).message).toContain("Failed to fetch all URIs");
    expect(executors.read(id, "stderr")).toMatch(/^Failed to fetch '/m);
  }
  await executors.launch("by-dead-link", {
    command: { value: "cat nowhere", uris: [archive("link"), { value: known, output_file: "nowhere" }] },
  });
  await executors.reached("by-dead-link", "TASK_FINISHED");
  expect(readdirSync(files)).not.toContain("stolen");
  expect(statSync(known).uid).toBe(0);
});

it("commands survive an agent restart, and exits during the outage are reported", async () => {
  await executors.launch("short", { command: { value: "until [ -e stop ]; do sleep 0.05; done" } });
  await executors.launch("long", { command: { value: "until [ -e stop ]; do sleep 0.05; done; exit 5" } });
  await executors.reached("short", "TASK_RUNNING");
  await executors.reached("long", "TASK_RUNNING");
  await executors.killAgent();
  writeFileSync(join(executors.sandbox("short"), "stop"), "");
  executors.agent.start();
  expect(await executors.reached("short", "TASK_FINISHED")).toMatchObject({ source: "SOURCE_EXECUTOR" });
  writeFileSync(join(executors.sandbox("long"), "stop"), "");
  expect(await executors.reached("long", "TASK_FAILED")).toMatchObject({ message: "Command exited with status 5" });
});

it("executors kill their tasks after the agent's recovery timeout", async () => {
  await executors.killAgent();
  executors.agent.start({ MESOS_RECOVERY_TIMEOUT: "1secs" });
  const marker = `200${process.pid}`;
  await executors.launch("orphan", { command: { value: `exec sleep ${marker}` } });
  await executors.launchPod("orphans", { one: { command: { value: `exec sleep ${marker}` } } });
  for (const id of ["orphan", "one"]) await executors.reached(id, "TASK_RUNNING");
  await executors.killAgent();
  const isGone = () => !execFileSync("ps", ["-eo", "args"], { encoding: "utf8" }).includes(`sleep ${marker}`);
  await waitFor("the tasks to exit", isGone, 20_000);
  executors.agent.start();
});

it("a command that outlasts the connect timeout still reports its exit", async () => {
  expect(await undisturbed.reached("slow", "TASK_FAILED")).toMatchObject({ message: "Command exited with status 7" });
});
