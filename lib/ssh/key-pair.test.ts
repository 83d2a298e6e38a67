import { expect, it } from "vitest";
import { generateKeyPair } from "./key-pair";

it("generates 32-byte keys, including those that start with a zero byte", () => {
  const blobs = Array.from({ length: 2_000 }, () =>
    Buffer.from(generateKeyPair().public.split(" ")[1] ?? "", "base64"),
  );
  expect(new Set(blobs.map((blob) => blob.readUInt32BE(4 + "ssh-ed25519".length)))).toEqual(new Set([32]));
});
