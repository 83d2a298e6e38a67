import { checkFormat } from "./expression";

/** What may follow `http-check expect`. */
const expected = ["status", "rstatus", "string", "rstring"];

/**
 * Converts `option httpchk GET /health HTTP/1.1\r\nHost:\ shop` to the syntax of HAProxy 2.2 and later, where headers
 * are arguments of `http-check send`.
 */
export function httpCheckOption([, , ...given]: readonly string[]): string[][] {
  // With only a path, HAProxy's default method is OPTIONS.
  const [method, uri = "/", version = "HTTP/1.0"] = given.length === 1 ? ["OPTIONS", ...given] : given;
  if (method === undefined) return [["option", "httpchk"]];
  if (!/^[A-Z]{3,10}$/.test(method)) throw new Error(`'${method}' is not a valid HTTP method`);
  if (!uri.startsWith("/")) throw new Error(`'${uri}' is not a valid check path`);
  const [protocol = "", ...headers] = version.split(/\r\n/).filter((line) => line !== "");
  if (!/^HTTP\/\d\.\d$/.test(protocol)) throw new Error(`'${protocol}' is not a valid HTTP version`);
  const sent = headers.flatMap((line) => {
    const [, name, value = ""] = /^([A-Za-z0-9_-]+):\s*(.*)$/.exec(line) ?? [];
    if (name === undefined) throw new Error(`'${line}' is not a valid header`);
    checkFormat(value);
    return ["hdr", name, value];
  });
  return [
    ["option", "httpchk"],
    ["http-check", "send", "meth", method, "uri", uri, "ver", protocol, ...sent],
  ];
}

/** Checks `http-check expect status 200`. @throws Error that says what is not allowed */
export function httpCheck(words: readonly string[]): readonly string[] {
  const [, action = "", ...rest] = words;
  const [kind = "", value, ...more] = rest[0] === "!" ? rest.slice(1) : rest;
  const isExpected = action === "expect" && expected.includes(kind) && value !== undefined && more.length === 0;
  if (!isExpected && !(action === "disable-on-404" && rest.length === 0)) {
    throw new Error(`'${words.join(" ")}' is not allowed`);
  }
  return words;
}
