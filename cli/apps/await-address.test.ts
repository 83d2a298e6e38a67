import { expect, it } from "vitest";
import { anApp } from "../test/app";
import { awaitAddress } from "./await-address";

it.each([
  ["/shop/web", "https://web.shop.cluster.test", "certificate does not cover web.shop.cluster.test"],
  ["/web.v2", "https://web.v2.cluster.test", "certificate does not cover web.v2.cluster.test"],
  [`/${"x".repeat(64)}`, undefined, "is not served"],
])("warns about the host name of %s instead of failing", async (id, address, warning) => {
  const mismatch = Object.assign(new Error("altnames"), { code: "ERR_TLS_CERT_ALTNAME_INVALID" });
  const cluster = { endpoints: { frontDoor: "https://cluster.test" }, getPublic: () => Promise.reject(mismatch) };
  const warnings: string[] = [];
  expect(await awaitAddress(cluster, anApp({ id }), (text) => warnings.push(text))).toBe(address);
  expect(warnings).toEqual([expect.stringContaining(warning)]);
});
