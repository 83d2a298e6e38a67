import type { MarathonClient } from "@drover/lib/marathon/client";
import type { TextResponse } from "@drover/lib/marathon/connection";
import type { ServedRoutes } from "@drover/lib/marathon/routes";
import { afterEach, expect, it, vi } from "vitest";
import { NO_SUCH_HOST } from "../../templates/haproxy/base";
import { anApp } from "../test/app";
import { awaitAddress } from "./await-address";

afterEach(() => void vi.useRealTimers());

const app = anApp({ id: "/web", version: "2024-02" });
const served: ServedRoutes = { version: "2024-02", hosts: ["shop.test/api"], ports: [10_001], tasks: 1, problems: [] };
const url = "https://shop.test:8443/api";

/**
 * Runs `awaitAddress` on a clock that advances a minute with each request.
 * @param reports the route controller's reports in turn; the last one stays. Undefined is an earlier release.
 */
async function run(reports: (Partial<ServedRoutes> | undefined)[], response: TextResponse | Error, stepMs = 60_000) {
  vi.useFakeTimers({ toFake: ["Date"] });
  const tryGet = async () => {
    vi.advanceTimersByTime(stepMs);
    const report = reports.length > 1 ? reports.shift() : reports[0];
    return report && { workloads: { "/web": { ...served, ...report } } };
  };
  const getPublic = async () => {
    vi.advanceTimersByTime(stepMs);
    if (response instanceof Error) throw response;
    return response;
  };
  const marathon = { tryGet } as unknown as MarathonClient;
  const warnings: string[] = [];
  const cluster = { endpoints: { frontDoor: "https://cluster.test:8443" }, marathon, getPublic };
  return { address: await awaitAddress(cluster, app, (text) => warnings.push(text)), warnings };
}

const ok = { status: 200, body: "" };
const problem = (message: string, isServed: boolean) => ({ problems: [{ appId: "/web", message, isServed }] });

it("returns the address that the route controller serves, whatever the app responds there", async () => {
  expect(await run([{}], { status: 404, body: "no page" })).toEqual({ address: url, warnings: [] });
  expect((await run([{ hosts: [], mainPort: 10_001 }], ok)).address).toBe("port 10001 of every slave");
  expect((await run([{ hosts: [], ports: [] }], ok)).address).toBeUndefined();
});

it("waits for the routes of this version, and ignores the errors of an earlier one", async () => {
  const earlier = { version: "2024-01", ...problem("not served: a label", false) };
  expect((await run([earlier, { hosts: ["idle.test"], tasks: 0 }, {}], ok, 0)).address).toBe(url);
  await expect(run([earlier], ok)).rejects.toThrow("the address of web is unknown: the route controller has not read");
});

it("fails with the route controller's reason, and passes on its warnings", async () => {
  await expect(run([problem("not served: label X", false)], ok)).rejects.toThrow("web is not served: label X");
  expect(await run([problem("unknown labels", true)], ok)).toEqual({ address: url, warnings: ["web: unknown labels"] });
});

it("fails if the proxy keeps returning its own 404", async () => {
  await expect(run([{}], { status: 404, body: NO_SUCH_HOST })).rejects.toThrow(`${url} returns 404 from the proxy`);
});

it.each([
  [502, "The server returned an invalid or incomplete response.", "try port 10001 of every slave"],
  [503, "No server is available to handle this request.", "accepts connections"],
  [504, "The server didn't respond in time.", "does not respond"],
])("warns and returns no address while the proxy returns its own %i", async (status, body, advice) => {
  const { address, warnings } = await run([{}], { status, body });
  expect([address, warnings]).toEqual([undefined, [expect.stringContaining(advice)]]);
  expect(warnings[0]).toContain(url);
});

it("warns and returns no address if a cluster that does not report its routes does not serve the expected one", async () => {
  expect(await run([undefined], { status: 404, body: NO_SUCH_HOST })).toEqual({
    address: undefined,
    warnings: [expect.stringContaining("https://web.cluster.test:8443 returns 404")],
  });
});

it("returns no address at which a request times out", async () => {
  const timeout = Object.assign(new Error("no response"), { code: "ETIMEDOUT" });
  expect(await run([{}], timeout)).toEqual({ address: undefined, warnings: [expect.stringContaining(url)] });
});

it("warns about a host name that the certificate does not cover", async () => {
  const mismatch = Object.assign(new Error("altnames"), { code: "ERR_TLS_CERT_ALTNAME_INVALID" });
  expect(await run([{}], mismatch)).toEqual({
    address: url,
    warnings: [expect.stringContaining("certificate does not cover shop.test")],
  });
});

it("falls back to the definition on a cluster that does not report its routes", async () => {
  expect((await run([undefined], ok)).address).toBe("https://web.cluster.test:8443");
});
