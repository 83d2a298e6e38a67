import type { BinaryReader, BinaryWriter } from "google-protobuf";
import type { JavaScriptValue, Struct, Value } from "google-protobuf/google/protobuf/struct_pb";
import { replace } from "./patch";

// Pulumi sends every property as a protobuf `Struct`. google-protobuf builds several objects for each value in it, and
// converts strings one character at a time, which is most of the work of a run that changes nothing.

type Fields = Record<string, JavaScriptValue>;

/** The tags of the fields of `Value`, `ListValue`, `Struct` and its map entries. */
const tag = { null: 8, number: 17, string: 26, boolean: 32, struct: 42, list: 50, item: 10, key: 10, value: 18 };

/** Makes a `Struct` keep its encoded entries, and convert them to and from JavaScript directly. */
export function speedUpStructs({
  Struct: StructClass,
  Value: ValueClass,
}: {
  Struct: typeof Struct;
  Value: typeof Value;
}): void {
  const encoded = new WeakMap<Struct, Buffer[]>();
  const decoded = new WeakMap<Buffer[], Fields>();
  const { serializeBinaryToWriter, prototype } = StructClass;
  const { getFieldsMap, toJavaScript } = prototype;

  replace(StructClass, "fromJavaScript", (fields: Fields) => {
    const struct = new StructClass();
    encoded.set(struct, entriesOf(fields));
    return struct;
  });
  replace(StructClass, "deserializeBinaryFromReader", (struct: Struct, reader: BinaryReader) => {
    const entries: Buffer[] = [];
    while (reader.nextField()) {
      if (reader.getFieldNumber() === 1) entries.push(Buffer.from(reader.readBytes()));
      else reader.skipField();
    }
    encoded.set(struct, entries);
    return struct;
  });
  replace(StructClass, "serializeBinaryToWriter", (struct: Struct, writer: BinaryWriter) => {
    const entries = encoded.get(struct);
    if (entries) for (const entry of entries) writer.writeBytes(1, entry);
    else serializeBinaryToWriter(struct, writer);
  });
  replace(prototype, "toJavaScript", function (this: Struct) {
    const entries = encoded.get(this);
    if (!entries) return toJavaScript.call(this);
    // The policy SDK converts a resource again for each policy, and only copies from the result.
    const fields = decoded.get(entries) ?? decodeEntries(entries);
    decoded.set(entries, fields);
    return fields;
  });
  // All other methods go through this one, and get the library's own objects.
  replace(prototype, "getFieldsMap", function (this: Struct, ...args: []) {
    const entries = encoded.get(this);
    encoded.delete(this);
    const map = getFieldsMap.apply(this, entries ? [] : args);
    const fields = Object.entries(decodeEntries(entries ?? []));
    for (const [key, value] of fields) map.set(key, ValueClass.fromJavaScript(value));
    return map;
  });
}

function delimited(fieldTag: number, content: Buffer): Buffer {
  const header = [fieldTag];
  let length = content.length;
  for (; length > 127; length >>>= 7) header.push((length & 127) | 128);
  header.push(length);
  const bytes = Buffer.allocUnsafe(header.length + content.length);
  bytes.set(header);
  bytes.set(content, header.length);
  return bytes;
}

const repeated = (items: readonly Buffer[]): Buffer => Buffer.concat(items.map((item) => delimited(tag.item, item)));

function entriesOf(fields: Fields): Buffer[] {
  return Object.entries(fields).map(([key, value]) =>
    Buffer.concat([delimited(tag.key, Buffer.from(key)), delimited(tag.value, encode(value))]),
  );
}

function encode(value: JavaScriptValue): Buffer {
  if (value === null) return Buffer.from([tag.null, 0]);
  switch (typeof value) {
    case "string":
      return delimited(tag.string, Buffer.from(value));
    case "boolean":
      return Buffer.from([tag.boolean, Number(value)]);
    case "number": {
      const bytes = Buffer.allocUnsafe(9);
      bytes.writeDoubleLE(value, bytes.writeUInt8(tag.number));
      return bytes;
    }
    case "object":
      return Array.isArray(value)
        ? delimited(tag.list, repeated(value.map(encode)))
        : delimited(tag.struct, repeated(entriesOf(value as Fields)));
    default:
      throw new Error("Unexpected struct type.");
  }
}

/** Sorts the keys, like the library. Pulumi sends them in random order, and digests of values must not depend on it. */
function sorted(pairs: [string, JavaScriptValue][]): Fields {
  return Object.fromEntries(pairs.sort((a, b) => (a[0] < b[0] ? -1 : 1)));
}

function decodeEntries(entries: readonly Buffer[]): Fields {
  return sorted(entries.map((entry) => new Decoder(entry).entry(entry.length)));
}

/** Reads encoded values one after the other. */
class Decoder {
  private at = 0;

  constructor(private readonly bytes: Buffer) {}

  entry(end: number): [string, JavaScriptValue] {
    // An encoder may omit an empty key.
    const key = this.bytes[this.at] === tag.key ? this.text() : "";
    if (this.at >= end || this.enter() === this.at) throw new Error("Unexpected struct type.");
    return [key, this.value()];
  }

  private value(): JavaScriptValue {
    const { bytes, at } = this;
    switch (bytes[at]) {
      case tag.null:
        this.at += 2;
        return null;
      case tag.boolean:
        this.at += 2;
        return bytes[at + 1] !== 0;
      case tag.number:
        this.at += 9;
        return bytes.readDoubleLE(at + 1);
      case tag.string:
        return this.text();
      case tag.struct:
        return sorted(this.items((end) => this.entry(end)));
      case tag.list:
        return this.items(() => this.value());
      default:
        throw new Error("Unexpected struct type.");
    }
  }

  private items<Item>(read: (end: number) => Item): Item[] {
    const items: Item[] = [];
    for (const end = this.enter(); this.at < end; ) items.push(read(this.enter()));
    return items;
  }

  private text(): string {
    const end = this.enter();
    const text = this.bytes.toString("utf8", this.at, end);
    this.at = end;
    return text;
  }

  /** Skips the tag and the length of a field. @returns where the field ends */
  private enter(): number {
    let length = 0;
    for (let shift = 0, byte = 128; byte > 127; shift += 7) {
      byte = this.bytes[++this.at] ?? 0;
      length |= (byte & 127) << shift;
    }
    return ++this.at + length;
  }
}
