import { checkCondition, checkFormat } from "./expression";

const headerName = /^[A-Za-z0-9_-]{1,100}$/;

type Check = (word: string) => void;
const header: Check = (word) => {
  if (!headerName.test(word)) throw new Error(`'${word}' is not a valid header name`);
};
const format: Check = checkFormat;
const regex: Check = () => {};
const status: Check = (word) => {
  if (!/^[2-5]\d\d$/.test(word)) throw new Error(`'${word}' is not a valid HTTP status`);
};

/** The allowed actions, with a validator for each argument. */
const actions: Readonly<Record<string, Readonly<Record<string, readonly Check[]>>>> = {
  "http-request": {
    ...{ "set-header": [header, format], "add-header": [header, format], "del-header": [header] },
    ...{ "replace-header": [header, regex, format], "replace-value": [header, regex, format] },
    ...{ "set-path": [format], "set-pathq": [format], "set-query": [format], "set-uri": [format] },
    ...{ "replace-path": [regex, format], "replace-pathq": [regex, format], "replace-uri": [regex, format] },
    deny: [],
  },
  "http-response": {
    ...{ "set-header": [header, format], "add-header": [header, format], "del-header": [header] },
    ...{ "replace-header": [header, regex, format], "replace-value": [header, regex, format], "set-status": [status] },
  },
};

/**
 * Validates and returns a rule such as `http-request set-header X-Port %[dst_port] if { ssl_fc }`.
 * @throws Error that says which part is not allowed
 */
export function httpRule([statement = "", action = "", ...rest]: readonly string[]): string[] {
  if (action === "redirect") return [statement, ...redirect([action, ...rest])];
  const checks = actions[statement]?.[action];
  if (checks === undefined) throw new Error(`'${statement} ${action}' is not allowed`);
  const given = rest.slice(0, checks.length);
  if (given.length < checks.length) throw new Error(`'${statement} ${action}' needs ${checks.length} arguments`);
  for (const [i, check] of checks.entries()) check(given[i] ?? "");
  // The ingress proxy has already set these headers, and duplicates confuse apps.
  const written = action === "add-header" && /^x-forwarded-/i.test(given[0] ?? "") ? "set-header" : action;
  return [statement, written, ...given, ...condition(rest.slice(checks.length))];
}

/** Checks `redirect scheme https code 301 if !{ ssl_fc }`. @throws Error that says which part is not allowed */
export function redirect([, kind = "", target = "", ...rest]: readonly string[]): string[] {
  if (!["location", "prefix", "scheme"].includes(kind)) throw new Error(`'redirect ${kind}' is not allowed`);
  checkFormat(target);
  const options: string[] = [];
  const words = [...rest];
  while (words[0] === "code" || words[0] === "drop-query" || words[0] === "append-slash") {
    const name = words.shift() ?? "";
    options.push(name);
    if (name !== "code") continue;
    const code = words.shift() ?? "";
    if (!/^30[12378]$/.test(code)) throw new Error(`'${code}' is not a valid redirect status`);
    options.push(code);
  }
  return ["redirect", kind, target, ...options, ...condition(words)];
}

/**
 * Converts a rule that HAProxy 2.1 removed, such as `rspadd Name:\ value`, to its modern form.
 * @throws Error that suggests a replacement, for rules that cannot be converted
 */
export function legacyRule([statement = "", pattern = "", ...rest]: readonly string[]): string[] {
  const side = statement.startsWith("req") ? "http-request" : "http-response";
  const [, name = "", value = ""] = /^\^?([A-Za-z0-9_-]+):\s*(.*)$/s.exec(pattern) ?? [];
  if (/^(req|rsp)add$/.test(statement)) return httpRule([side, "add-header", name, value, ...rest]);
  if (/^(req|rsp)i?del$/.test(statement)) return httpRule([side, "del-header", name, ...rest]);
  throw new Error(
    `'${statement}' was removed in HAProxy 2.1: use 'http-request replace-path' or '${side} replace-header'`,
  );
}

function condition(words: readonly string[]): readonly string[] {
  if (words.length === 0) return words;
  const [keyword = "", ...conditions] = words;
  if (keyword !== "if" && keyword !== "unless") throw new Error(`unexpected argument '${keyword}'`);
  checkCondition(conditions);
  return words;
}
