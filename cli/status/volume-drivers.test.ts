import { PassThrough } from "node:stream";
import { expect, it } from "vitest";
import { overallState } from "./report";
import { driverFindings } from "./volume-drivers";

const slaves = [0, 1].map((n) => ({ hostname: `slave-00${n}`, address: `10.0.0.2${n}`, instance: `i${n}` }));

/** @param failure what OpenSSH reports for a connection to the second slave's driver */
function findingsWith(failure?: string) {
  const dial = async (address: string, port: number) => {
    if (!failure || `${address}:${port}` !== "10.0.0.21:8093") return new PassThrough();
    throw new Error("no tunnel", { cause: new Error(`(SSH) Channel open failure: ${failure}`) });
  };
  return driverFindings("prod", slaves, { dial }, 60_000);
}

it("does not call a cluster healthy while a slave's volume driver is down", async () => {
  const findings = await findingsWith("Connection refused");
  expect(findings[0]?.text).toMatch(/^cannot be mounted on slave-001, .*: drover logs -e prod volumes$/);
  expect(overallState(findings)).toBe("up, with warnings about block volumes");
});

it("reports nothing while all volume drivers run", async () => {
  expect(await findingsWith()).toEqual([]);
});

it("does not blame the volume driver of a slave that is switched off", async () => {
  expect(await findingsWith("No route to host")).toEqual([]);
});
