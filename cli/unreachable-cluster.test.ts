import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { keyFile, sshFolder } from "../components/machines/ssh-options";
import { main } from "./main";

/** A cluster whose front door is away, and all that is behind it: nobody listens at port 1. */
vi.mock("./cluster/outputs", () => {
  const url = "https://ci.localhost:1";
  const outputs = {
    endpoints: { frontDoor: url, mesos: url, marathon: url, chronos: url },
    frontDoorAddress: "127.0.0.1",
    credentials: { username: "admin", password: "" },
    // Where this computer has an SSH server, nobody is let in without a key.
    machines: [{ hostname: "slave-000", role: "slave", address: "127.0.0.1", instance: "0" }],
    ssh: { user: "nobody", privateKey: "" },
  };
  return { runningOutputs: async () => outputs };
});
vi.mock("./pulumi/deployment", async (original) => ({
  ...(await original<object>()),
  exportState: async () => ({ deployment: { resources: [] } }),
}));
/** Not in the place of a real cluster's key. */
vi.mock("../components/machines/ssh-options", async (original) => ({
  ...(await original<object>()),
  keyFile: () => `${sshFolder}/half-dead`,
}));

let printed: string;
beforeEach(() => {
  printed = "";
  vi.spyOn(process.stderr, "write").mockImplementation((text) => {
    printed += text;
    return true;
  });
});
afterEach(() => {
  vi.restoreAllMocks();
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
])("`drover %s` says that the front door is away, and what tells more", async (line) => {
  await main(line.split(" "));
  expect(printed).toContain("connect ECONNREFUSED 127.0.0.1:1");
  expect(printed).toContain("`drover status ci` says what of the cluster is not well.");
  expect(process.exitCode).toBe(1);
});

it("`drover ssh` does without the front door, and ends as ssh does when the machine is away", async () => {
  onTestFinished(() => rmSync(keyFile("ci"), { force: true }));
  await main(["ssh", "ci/slave-000", "true"]);
  expect(process.exitCode).toBe(255);
  await main(["ssh", "ci/ops100"]);
  expect(printed).toBe('\nci has no machine "ops100"; it has slave-000\n');
  expect(process.exitCode).toBe(1);
});

it("`drover diagnose` names what is away, and keeps the rest", async () => {
  const folder = mkdtempSync(join(tmpdir(), "drover-half-dead-"));
  onTestFinished(() => {
    rmSync(folder, { recursive: true });
    vi.unstubAllEnvs();
  });
  // This computer's Docker is not asked.
  vi.stubEnv("PATH", folder);
  vi.spyOn(process, "cwd").mockReturnValue(folder);
  const result = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  await main(["diagnose", "ci"]);
  expect(printed).toContain("missing: marathon.json: there is no core machine to connect to");
  expect(existsSync(result.mock.calls.join("").trim())).toBe(true);
  expect(process.exitCode).toBe(0);
});
