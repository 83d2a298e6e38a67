import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, it } from "vitest";

/** Runs `code` in a process that is already listening. */
function run(code: string) {
  const program = `const { failService, onStopSignal } = require(process.argv[1]);
    const server = require("node:net").createServer().listen(0, "127.0.0.1", () => { ${code} });`;
  const args = ["--require", "tsx/cjs", "-e", program, join(__dirname, "service.ts")];
  return spawnSync(process.execPath, args, { encoding: "utf8", timeout: 60_000, killSignal: "SIGKILL" });
}

it.each(["SIGTERM", "SIGINT"])("lets a service stop by itself on %s", (signal) => {
  const stopped = run(`onStopSignal((signal) => server.close(() => console.log(signal)));
    process.kill(process.pid, "${signal}");`);
  expect(stopped).toMatchObject({ status: 0, stdout: `${signal}\n` });
});

it("logs why a service failed, and exits although it listens", () => {
  const { status, stdout } = run('failService("edge", new Error("no routes"));');
  expect(JSON.parse(stdout)).toMatchObject({ name: "edge", msg: "no routes" });
  expect(status).toBe(1);
});
