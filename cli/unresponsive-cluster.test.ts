import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { SshConnection } from "@drover/lib/ssh/connection";
import { generateKeyPair } from "@drover/lib/ssh/key-pair";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { newSalt } from "../stacks/state-key";
import { pulumiContext } from "./config/decrypt";
import { main } from "./main";
import { localBackendUrl } from "./pulumi/backend";
import { dataAtRisk } from "./pulumi/data-at-risk";
import { exportState } from "./pulumi/deployment";
import { stackEnvironment } from "./pulumi/stack";
import { reportWaits, stopReportingWaits } from "./terminal/progress";

const project = await vi.hoisted(async () => (await import("./test/temporary-project")).useTemporaryProject());
vi.stubEnv("PULUMI_CONFIG_PASSPHRASE", "of this test");
vi.stubEnv("PULUMI_BACKEND_URL", localBackendUrl);
const secrets_providers = { type: "passphrase", state: { salt: newSalt(pulumiContext()) } };
const privateKey = generateKeyPair().private;
const core = ["ops100", "ops110", "ops120"];

/** Like a paused machine, it accepts connections and never responds. */
const server = createServer();
let sockets: Socket[];
let logins: string[];
let printed: string;
let clockMs = Date.now();

beforeEach(async () => {
  [sockets, logins, printed] = [[], [], ""];
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  const url = `http://127.0.0.1:${port}`;
  const outputs = {
    endpoints: { frontDoor: url, mesos: url, marathon: url, chronos: url },
    frontDoorAddress: "127.0.0.1",
    credentials: { username: "admin", password: "secret" },
    machines: core.map((hostname) => ({ hostname, role: "core", address: "127.0.0.1", instance: "0" })),
    ssh: { user: "drover", privateKey },
  };
  const resources = [
    { urn: "::drover-ci", type: "pulumi:pulumi:Stack", outputs },
    { urn: "::identity", type: "drover:index:Identity" },
  ];
  project.write("stacks/Pulumi.ci.yaml", "config:\n  drover:cloud: docker\n");
  project.write(".drover/bin/pulumi", "");
  project.write(".drover/backend/.pulumi/meta.yaml", "version: 1\n");
  const checkpoint = { latest: { secrets_providers, resources } };
  project.write(".drover/backend/.pulumi/stacks/drover/ci.json", { version: 3, checkpoint });

  // The outputs cannot name another port than 22.
  const { connect } = SshConnection;
  vi.spyOn(SshConnection, "connect").mockImplementation((target, timeoutMs) => {
    logins.push(target.hostname);
    return connect({ ...target, port }, timeoutMs);
  });
  vi.spyOn(process.stderr, "write").mockImplementation((text) => {
    printed += text;
    return true;
  });
  // The clock must not run backwards between tests.
  clockMs += 3_600_000;
  vi.useFakeTimers({ now: clockMs, toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval", "Date"] });
});
afterEach(() => {
  vi.useRealTimers().restoreAllMocks();
  process.exitCode = undefined;
  for (const socket of sockets) socket.destroy();
  server.removeAllListeners("connection").close();
});

/** Lets the timeout of each connection pass, once the client has spoken. */
function timeOutConnections(): void {
  server.on("connection", (socket) => {
    sockets.push(socket.on("error", () => {}));
    socket.once("data", () => vi.advanceTimersByTime(10_000));
  });
}

it("the check for data at risk tries each core machine once, and says what it waits for", async () => {
  timeOutConnections();
  const state = await exportState("ci");
  reportWaits();
  expect(await dataAtRisk(stackEnvironment("ci"), state, []).finally(stopReportingWaits)).toEqual([]);
  expect(logins).toEqual(core);
  for (const hostname of core) expect(printed).toMatch(new RegExp(`waiting for a response from .*${hostname}`));
  expect(printed).toContain("ci: Mesos does not respond, so persistent volumes are checked during the update instead");
});

it.each(["apps", "jobs", "scale web 2", "logs web", "volumes list", "drain slave-000"])(
  "`drover %s` says what it waits for before it fails",
  async (line) => {
    timeOutConnections();
    await main([...line.split(" "), "-e", "ci"]);
    expect(printed).toMatch(/waiting for a response from 127.0.0.1:\d+\n.*no response from/s);
    expect(process.exitCode).toBe(1);
  },
);

it("a command that gets its response at once prints nothing about waiting", async () => {
  server.on("connection", (socket) => socket.once("data", () => socket.end("HTTP/1.1 200 OK\r\n\r\n[]")));
  vi.spyOn(process.stdout, "write").mockReturnValue(true);
  await main(["audit", "--json", "-e", "ci"]);
  vi.advanceTimersByTime(60_000);
  expect(printed).toBe("");
});
