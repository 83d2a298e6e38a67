import { expect, it } from "vitest";
import { generateKeyPair } from "./key-pair";

it("every key has all of its 32 bytes, also among so many that some begin with a zero", () => {
  const blobs = Array.from({ length: 2_000 }, () =>
    Buffer.from(generateKeyPair().public.split(" ")[1] ?? "", "base64"),
  );
  expect(new Set(blobs.map((blob) => blob.readUInt32BE(4 + "ssh-ed25519".length)))).toEqual(new Set([32]));
});
