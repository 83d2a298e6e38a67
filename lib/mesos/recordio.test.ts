import fc from "fast-check";
import { expect, it } from "vitest";
import { MAX_RECORD_BYTES, RecordDecoder } from "./recordio";

/** A record on the wire: its length in bytes, a line feed, and itself. */
const framed = (record: string) => Buffer.from(`${Buffer.byteLength(record)}\n${record}`);

it("decodes records for any chunk size", () => {
  fc.assert(
    fc.property(fc.array(fc.string({ unit: "grapheme" })), fc.integer({ min: 1, max: 9 }), (records, size) => {
      const wire = Buffer.concat(records.map(framed));
      const decoder = new RecordDecoder();
      const decoded: string[] = [];
      for (let start = 0; start < wire.length; start += size) {
        decoded.push(...decoder.push(wire.subarray(start, start + size)));
      }
      expect(decoded).toEqual(records);
      expect(decoder.atBoundary).toBe(true);
    }),
  );
});

it.each(["x", "\n", "-1\n", "12a\n", "99999999", `${MAX_RECORD_BYTES + 1}\n`])("rejects %j", (wire) => {
  expect(() => new RecordDecoder().push(Buffer.from(wire))).toThrow("RecordIO");
});

it("detects a stream that ends within a record", () => {
  const decoder = new RecordDecoder();
  expect(decoder.push(Buffer.from("5\nabc"))).toEqual([]);
  expect(decoder.atBoundary).toBe(false);
});
