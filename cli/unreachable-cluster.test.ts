import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SshConnection } from "@drover/lib/ssh/connection";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { keyFile, sshFolder } from "../components/machines/ssh-options";
import { main } from "./main";

/** A load balancer that drops every connection. */
vi.mock("./cluster/outputs", async () => {
  const server = (await import("node:net")).createServer((socket) => socket.resetAndDestroy()).unref();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const url = `https://ci.localhost:${(server.address() as AddressInfo).port}`;
  const outputs = {
    endpoints: { frontDoor: url, mesos: url, marathon: url, chronos: url },
    frontDoorAddress: "127.0.0.1",
    credentials: { username: "admin", password: "" },
    machines: [{ hostname: "slave-000", role: "slave", address: "127.0.0.1", instance: "0" }],
    ssh: { user: "nobody", privateKey: "" },
  };
  return { runningOutputs: async () => outputs };
});
vi.mock("./pulumi/deployment", async (original) => ({
  ...(await original<object>()),
  exportState: async () => ({ deployment: { resources: [] } }),
}));
/** Does not overwrite a real cluster's key. */
vi.mock("../components/machines/ssh-options", async (original) => ({
  ...(await original<object>()),
  keyFile: () => `${sshFolder}/unreachable`,
}));
// Each retry advances the clock instead of waiting.
vi.mock("node:timers/promises", () => ({ setTimeout: async (ms: number) => vi.setSystemTime(Date.now() + ms) }));

let printed: string;
let folder: string;
beforeEach(() => {
  // Neither the host's Docker nor its SSH server is contacted.
  folder = mkdtempSync(join(tmpdir(), "drover-unreachable-"));
  writeFileSync(join(folder, "ssh"), "#!/bin/sh\nexit 255\n", { mode: 0o755 });
  vi.stubEnv("PATH", folder);
  vi.spyOn(SshConnection, "connect").mockRejectedValue(new Error("unreachable"));
  printed = "";
  vi.spyOn(process.stderr, "write").mockImplementation((text) => {
    printed += text;
    return true;
  });
});
afterEach(() => {
  vi.useRealTimers().restoreAllMocks();
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
  process.exitCode = undefined;
});

it.each([
  "apps -e ci",
  "deploy apps/demo-nginx/app.json -e ci",
  "scale web 2 -e ci",
  "restart web -e ci",
  "remove web --yes -e ci",
  "logs web -e ci",
  "exec web -e ci",
  "open web -e ci",
  "jobs -e ci",
  "run backup -e ci",
  "push web:2 -e ci",
  "verify ci",
])("`drover %s` reports an unreachable load balancer and suggests `drover status`", async (line) => {
  await main(line.split(" "));
  expect(printed).toMatch(/ECONNRESET|EPIPE|socket disconnected/);
  expect(printed).toContain("To see what is unhealthy, run: drover status ci");
  expect(process.exitCode).toBe(1);
});

it("`drover ssh` needs no load balancer, and exits with ssh's code", async () => {
  onTestFinished(() => rmSync(keyFile("ci"), { force: true }));
  await main(["ssh", "ci/slave-000", "true"]);
  expect(process.exitCode).toBe(255);
  await main(["ssh", "ci/ops100"]);
  expect(printed).toBe('\nci has no machine "ops100"; it has slave-000\n');
  expect(process.exitCode).toBe(1);
});

it("`drover diagnose` lists what is unreachable, and still writes the archive", async () => {
  vi.spyOn(process, "cwd").mockReturnValue(folder);
  const result = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  await main(["diagnose", "ci"]);
  expect(printed).toContain("missing: marathon.json: there is no core machine to connect to");
  expect(existsSync(result.mock.calls.join("").trim())).toBe(true);
  expect(process.exitCode).toBe(0);
});
