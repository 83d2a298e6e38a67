import fc from "fast-check";
import type * as z from "zod";

type Def = z.core.$ZodTypeDef & {
  shape?: Record<string, z.ZodType>;
  element?: z.ZodType;
  items?: z.ZodType[];
  innerType?: z.ZodType;
  in?: z.ZodType;
  options?: z.ZodType[];
  valueType?: z.ZodType;
  entries?: Record<string, string>;
  values?: unknown[];
  getter?: () => z.ZodType;
};

/** Text with special meaning in a path, a pattern, a shell, a configuration file or JavaScript. */
export const oddText: fc.Arbitrary<string> = fc.constantFrom(
  ...`\0\n\r\t "'\\%$#;,*?([{}/.:=&@-\u007f\u0085\u2028\ufffeé💥`,
  ...["", "..", "../..", "__proto__", "constructor", "%00", "%h", "$(id)", "`id`", "(a+)+$", "-1", "1e3", "no"],
  ...["a".repeat(64), "9".repeat(300), "/a".repeat(200)],
);

/** Inserts {@link oddText} into a text, and sometimes truncates the rest. */
export function corrupted(text: fc.Arbitrary<string>): fc.Arbitrary<string> {
  return fc.tuple(text, oddText, fc.nat(), fc.boolean()).map(([whole, odd, place, keepsEnd]) => {
    const at = place % (whole.length + 1);
    return whole.slice(0, at) + odd + (keepsEnd ? whole.slice(at) : "");
  });
}

/** Values of an unexpected type or size. */
const invalidValue: fc.Arbitrary<unknown> = fc.oneof(
  fc.constantFrom<unknown>(
    null,
    true,
    false,
    -1,
    0,
    1e308,
    -0.5,
    2 ** 53,
    "",
    "\u0000",
    "../..",
    "💥",
    "x".repeat(100_000),
  ),
  fc.array(fc.constantFrom(0, "x", null, {}), { maxLength: 3 }),
  fc.dictionary(fc.constantFrom("a", "__proto__", "constructor", "length"), fc.constantFrom<unknown>(0, "x", null)),
  fc.integer({ min: 1, max: 2000 }).map(nested),
);

function nested(depth: number): unknown {
  let value: unknown = "deep";
  for (let level = 0; level < depth; level++) value = level % 2 === 0 ? [value] : { groups: [value] };
  return value;
}

/**
 * Values that mostly follow a schema, with some parts mistyped, huge, deeply nested, missing or unknown.
 * @param depth how far recursive schemas are followed
 */
export function almostValid(schema: z.ZodType, depth = 6): fc.Arbitrary<unknown> {
  const conforming = depth > 0 ? conformingTo(schema._zod.def as Def, depth) : invalidValue;
  return fc.oneof({ arbitrary: conforming, weight: 9 }, { arbitrary: invalidValue, weight: 1 });
}

type Path = readonly (string | number)[];

/**
 * A valid example with up to two fields mutated. Unlike {@link almostValid}, these usually pass the schema and so exercise
 * the validation rules and the code behind them.
 */
export function mutated(schema: z.ZodType, ...examples: unknown[]): fc.Arbitrary<unknown> {
  const all = fieldPaths(schema, []).map(([path, part]) => ({ path, value: almostValid(part, 2) }));
  const from = (example: unknown) => {
    const changes = all.flatMap(({ path, value }) => {
      // Skip fields far from the example's, whose required siblings would be missing.
      if (valueAt(example, path.slice(0, -2)) === undefined) return [];
      const original = valueAt(example, path);
      const next = typeof original === "string" ? fc.oneof(value, corrupted(fc.constant(original))) : value;
      return { arbitrary: next.map((replacement) => ({ path, replacement })), weight: original === undefined ? 1 : 3 };
    });
    return fc
      .array(fc.oneof(...changes), { maxLength: 2 })
      .map((some) => some.reduce((whole, { path, replacement }) => withValue(whole, path, replacement), example));
  };
  return fc.oneof(...examples.map(from));
}

/** Lists are followed at their first item, records at the key `a`. */
function fieldPaths(schema: z.ZodType, path: Path): [Path, z.ZodType][] {
  const def = schema._zod.def as Def;
  const inner = def.innerType ?? def.in ?? def.getter?.();
  const same = inner ? [inner] : def.options;
  if (same) return same.flatMap((each) => fieldPaths(each, path));
  const parts: [string | number, z.ZodType | undefined][] = [
    ...Object.entries(def.shape ?? {}),
    ...(def.items ?? [def.element]).entries(),
    ["a", def.valueType],
  ];
  return [
    [path, schema],
    ...parts.flatMap(([key, part]) => (part && path.length < 6 ? fieldPaths(part, [...path, key]) : [])),
  ];
}

const valueAt = (whole: unknown, path: Path) => path.reduce<unknown>((value, key) => Object(value)[key], whole);

function withValue(whole: unknown, [key, ...rest]: Path, value: unknown): unknown {
  if (key === undefined) return value;
  const part = { [key]: withValue(valueAt(whole, [key]), rest, value) };
  if (typeof key === "number") return Object.assign(Array.isArray(whole) ? [...whole] : [], part);
  return { ...(typeof whole === "object" && whole), ...part };
}

function conformingTo(def: Def, depth: number): fc.Arbitrary<unknown> {
  const inner = def.innerType ?? def.in ?? (def.type === "lazy" ? def.getter?.() : undefined);
  if (inner) return conformingTo(inner._zod.def as Def, depth - (def.type === "lazy" ? 1 : 0));
  switch (def.type) {
    case "object": {
      const fields = Object.entries(def.shape ?? {}).map(([name, field]) => [name, almostValid(field, depth - 1)]);
      const known = fc.record(Object.fromEntries(fields) as Record<string, fc.Arbitrary<unknown>>, {
        requiredKeys: [],
      });
      return fc
        .tuple(known, fc.dictionary(fc.constantFrom("unknown", "id "), invalidValue, { maxKeys: 1 }))
        .map(([object, more]) => ({ ...object, ...more }));
    }
    case "array":
      return def.element ? fc.array(almostValid(def.element, depth - 1), { maxLength: 3 }) : invalidValue;
    case "tuple":
      return fc.tuple(...(def.items ?? []).map((item) => almostValid(item, depth - 1)));
    case "record":
      return def.valueType
        ? fc.dictionary(fc.string(), almostValid(def.valueType, depth - 1), { maxKeys: 3 })
        : invalidValue;
    case "union":
      return fc.oneof(...(def.options ?? []).map((option) => almostValid(option, depth - 1)));
    case "enum":
      return fc.constantFrom(...Object.values(def.entries ?? {}));
    case "literal":
      return fc.constantFrom(...(def.values ?? []));
    case "string":
      return fc.oneof(fc.string(), oddText, fc.constantFrom("a", "/a/b", "http://a/b.tgz", "["));
    case "number":
      return fc.oneof(fc.integer({ min: -1, max: 70_000 }), fc.nat(3), fc.constant(2 ** 31 - 1), fc.double());
    case "boolean":
      return fc.boolean();
    default:
      return invalidValue;
  }
}
