import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { beforeAll, expect, it } from "vitest";
import { exec } from "../../cli/host/exec";
import { backendDir, pulumiHome } from "../../cli/host/paths";
import { npm, succeeded } from "./support/cli";
import { docker } from "./support/engine";
import { stack } from "./support/environment";
import { LocalCluster } from "./support/local";
import { onMachine } from "./support/machine";

let cluster: LocalCluster;
/** Secrets by name. A key is represented by one of its middle lines, which line wrapping cannot hide. */
let secrets: Record<string, string>;

/** Names of the secrets that occur in the text. */
function leaks(text: string): string[] {
  return Object.keys(secrets).filter((which) => text.includes(secrets[which] ?? ""));
}

function filesBelow(folder: string): string[] {
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .map((name) => join(folder, name))
    .filter((file) => statSync(file).isFile());
}

beforeAll(async () => {
  cluster = await LocalCluster.running();
  const { credentials, ssh } = cluster.outputs;
  const certificate = await onMachine(
    stack,
    cluster.outputs,
    "ops100",
    "docker exec haproxy cat /var/lib/drover/routes/certificates/given_0.pem",
  );
  const keyLine = (pem: string) => pem.slice(pem.indexOf("PRIVATE KEY-----")).split("\n")[2] ?? "";
  const basic = Buffer.from(`${credentials.username}:${credentials.password}`).toString("base64");
  secrets = {
    password: credentials.password,
    "password in a Basic header": basic,
    "SSH key": keyLine(ssh.privateKey),
    "certificate's key": keyLine(certificate),
  };
  for (const [which, text] of Object.entries(secrets)) if (text.length < 16) throw new Error(`no ${which} was found`);
});

it("no secret is readable in the state or in Pulumi's home", () => {
  const files = [...filesBelow(backendDir), ...filesBelow(pulumiHome)];
  expect(files.some((file) => file.endsWith(`${stack}.json`))).toBe(true);
  for (const file of files) expect(leaks(readFileSync(file, "latin1")), file).toEqual([]);
});

it("no secret appears in a command line or the output of an update", async () => {
  const update = npm("up");
  let running = true;
  const ended = update.finally(() => {
    running = false;
  });
  let hasSeenPulumi = false;
  while (running) {
    const commands = await exec("ps", ["-eww", "-o", "args"], { timeoutMs: 10_000 });
    expect(leaks(commands)).toEqual([]);
    hasSeenPulumi ||= commands.includes(`pulumi up --yes --stack ${stack}`);
    await delay(100);
  }
  expect(hasSeenPulumi).toBe(true);
  expect(leaks((await succeeded(ended)).output)).toEqual([]);
});

it("no secret appears in a container's log, environment or command line", async () => {
  for (const { hostname } of cluster.outputs.machines) {
    const name = `drover-${stack}-${hostname}`;
    expect(leaks(await docker("logs", name)), hostname).toEqual([]);
    expect(leaks(await docker("inspect", name)), hostname).toEqual([]);
    const inside = 'for id in $(docker ps -aq); do docker logs "$id" 2>&1; docker inspect "$id"; done; ps -eww -o args';
    expect(leaks(await onMachine(stack, cluster.outputs, hostname, inside)), hostname).toEqual([]);
  }
});
