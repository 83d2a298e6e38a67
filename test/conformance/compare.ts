import type { Json } from "@drover/lib/framework/test/call-json";

/** A field in which two responses differ. A missing value is `undefined`. */
export interface Difference {
  /** `/app/portDefinitions/0/port` */
  path: string;
  upstream: unknown;
  actual: unknown;
}

/** Compares two responses field by field, ignoring generated ids, times, addresses and ports. */
export function compare(upstream: Json, actual: Json, path = ""): Difference[] {
  if (!isObject(upstream) || !isObject(actual) || Array.isArray(upstream) !== Array.isArray(actual)) {
    const isSame = Object.is(normalize(upstream, path), normalize(actual, path));
    return isSame ? [] : [{ path, upstream, actual }];
  }
  const [a, b] = [sorted(upstream, path), sorted(actual, path)];
  return [...new Set([...Object.keys(a), ...Object.keys(b)])].flatMap((key) =>
    compare(a[key], b[key], `${path}/${key}`),
  );
}

function isObject(value: unknown): value is Json {
  return typeof value === "object" && value !== null;
}

/** Validation errors may come in any order. */
function sorted(value: Json, path: string): Json {
  return path === "/details" && Array.isArray(value)
    ? [...value].sort((a, b) => String(a.path).localeCompare(String(b.path)))
    : value;
}

function normalize(value: unknown, path: string): unknown {
  if (typeof value === "number" && value >= 10_000 && /port/i.test(path)) return "a port";
  if (typeof value !== "string") return value;
  return value
    .replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}(-[SO]?\d+)?/g, "an id")
    .replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, "a time")
    .replace(/127\.0\.0\.\d+(:\d+)?/g, "an address");
}
