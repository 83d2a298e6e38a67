import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { runInNewContext } from "node:vm";
import fc from "fast-check";
import { Struct } from "google-protobuf/google/protobuf/struct_pb";
import { expect, it } from "vitest";
import { speedUpStructs } from "./fast-structs";

/** A second copy of the library's classes, so that the imported one stays as the reference. */
function patchedCopy(): typeof Struct {
  const require = createRequire(__filename);
  const scope = { exports: {} as Parameters<typeof speedUpStructs>[0], require };
  runInNewContext(readFileSync(require.resolve("google-protobuf/google/protobuf/struct_pb"), "utf8"), scope);
  speedUpStructs(scope.exports);
  return scope.exports.Struct;
}

const Fast = patchedCopy();
const text = fc.oneof(fc.string({ unit: "grapheme" }), fc.string({ minLength: 120, maxLength: 140 }));
const key = text.filter((name) => name !== "__proto__");
const { fields } = fc.letrec((tie) => ({
  value: fc.oneof({ maxDepth: 3 }, fc.constant(null), fc.boolean(), fc.double(), text, tie("list"), tie("fields")),
  list: fc.array(tie("value"), { maxLength: 4 }),
  fields: fc.dictionary(key, tie("value"), { maxKeys: 4, noNullPrototype: true }),
}));

it("converts values like google-protobuf, in both directions and with the same order of keys", () => {
  fc.assert(
    fc.property(fields, (value) => {
      const expected = Struct.fromJavaScript(value).toJavaScript();
      const results = [
        Struct.deserializeBinary(Fast.fromJavaScript(value).serializeBinary()),
        Fast.deserializeBinary(Struct.fromJavaScript(value).serializeBinary()),
        Fast.fromJavaScript(value),
      ].map((struct) => struct.toJavaScript());
      for (const result of results)
        expect([result, JSON.stringify(result)]).toEqual([expected, JSON.stringify(expected)]);
    }),
  );
});

it("keeps a value of several megabytes", () => {
  const value = { file: "é".repeat(1_500_000) };
  expect(Fast.deserializeBinary(Fast.fromJavaScript(value).serializeBinary()).toJavaScript()).toEqual(value);
});

it("still offers the fields as objects, and sends changes to them", () => {
  const struct = Fast.fromJavaScript({ kept: { inner: 1 }, dropped: true });
  expect(struct.getFieldsMap().get("kept")?.getStructValue()?.toJavaScript()).toEqual({ inner: 1 });
  struct.getFieldsMap().del("dropped");
  expect(Struct.deserializeBinary(struct.serializeBinary()).toJavaScript()).toEqual({ kept: { inner: 1 } });
});

it("rejects undefined, like google-protobuf", () => {
  expect(() => Fast.fromJavaScript({ missing: undefined })).toThrow("Unexpected struct type");
});
