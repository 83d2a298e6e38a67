import { Readable } from "node:stream";
import { expect, it } from "vitest";
import { awaitDigest } from "./push-image";

const digest = `sha256:${"ab".repeat(32)}`;
const digestOf = (...messages: object[]): Promise<string> =>
  awaitDigest(Readable.from(messages.map((each) => Buffer.from(`${JSON.stringify(each)}\r\n`))), () => {});

it("reads the digest from both of Docker's image stores", async () => {
  expect(await digestOf({ status: "Pushed", id: "a" }, { aux: { Digest: digest } })).toBe(digest);
  expect(await digestOf({ status: "Pushed", id: "a" }, { status: `latest: digest: ${digest} size: 856` })).toBe(digest);
});

it("fails if Docker reports no digest", async () => {
  await expect(digestOf({ status: "Pushed", id: "a" })).rejects.toThrow("did not report");
});
