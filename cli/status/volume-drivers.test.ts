import { SshConnection } from "@drover/lib/ssh/connection";
import { generateKeyPair } from "@drover/lib/ssh/key-pair";
import { targetAt } from "@drover/lib/ssh/test/target";
import { Server } from "ssh2";
import { expect, it, onTestFinished } from "vitest";
import { overallState } from "./report";
import { driverFindings } from "./volume-drivers";

const slaves = [0, 1].map((n) => ({ hostname: `slave-00${n}`, address: `10.0.0.2${n}`, instance: `i${n}` }));
const later = () => Date.now() + 60_000;

/** Checks the slaves through a core machine, from which only these addresses and ports accept connections. */
async function findingsWith(...listening: string[]) {
  const server = new Server({ hostKeys: [generateKeyPair().private] }, (client) => {
    client.on("error", () => {}).on("authentication", (login) => login.accept());
    client.on("tcpip", (accept, reject, to) => (listening.includes(`${to.destIP}:${to.destPort}`) ? accept : reject)());
  });
  const connection = await SshConnection.connect(await targetAt(server));
  onTestFinished(() => connection.close());
  return driverFindings("prod", slaves, (address, port) => connection.dial(address, port), later());
}

it("does not call a cluster healthy while a slave's volume driver is down", async () => {
  const findings = await findingsWith("10.0.0.20:8093");
  expect(findings[0]?.text).toMatch(/^cannot be mounted on slave-001, .*: drover logs -e prod volumes$/);
  expect(overallState(findings)).toBe("up, with warnings about block volumes");
});

it("reports nothing while all volume drivers run", async () => {
  expect(await findingsWith("10.0.0.20:8093", "10.0.0.21:8093")).toEqual([]);
});

it("does not blame the volume drivers for an unreachable core", async () => {
  expect(await driverFindings("prod", slaves, () => Promise.reject(new Error("SSH failed")), later())).toEqual([]);
  expect(await driverFindings("prod", slaves, () => new Promise(() => {}), Date.now() + 20)).toEqual([]);
});
