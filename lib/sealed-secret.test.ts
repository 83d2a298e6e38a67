import fc from "fast-check";
import { expect, it } from "vitest";
import { keyRing, seal, unseal } from "./sealed-secret";

it("sealing is deterministic, and only the same key unseals", () => {
  fc.assert(
    fc.property(fc.string({ unit: "grapheme" }), fc.string(), (value, key) => {
      const sealed = seal(key, value);
      expect(seal(key, value)).toBe(sealed);
      expect(unseal(key, sealed)).toBe(value);
      expect(unseal(`${key}x`, sealed)).toBeUndefined();
    }),
  );
});

it("a key ring seals with its first key and unseals with any", () => {
  const [first, second] = ["a".repeat(64), "b".repeat(64)];
  const ring = keyRing([first, second]);
  expect(seal(ring, "value")).toBe(seal(first, "value"));
  expect(unseal(ring, seal(second, "value"))).toBe("value");
  expect(unseal("a", seal("a,long text", "value"))).toBeUndefined();
});

it.each(["sealed:", "sealed:AAAA", `${seal("key", "value")}AAAA`, seal("key", "value").slice(0, -4)])(
  "does not unseal the corrupt value %s",
  (text) => expect(unseal("key", text)).toBeUndefined(),
);
