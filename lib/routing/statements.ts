import { readWords, writeWords } from "./config-text";
import { checkCriterion, checkFormat } from "./expression";
import { httpRule, legacyRule, redirect } from "./http-rules";
import { isTime, type Mode, parseBalance } from "./values";

/** What may follow `http-check expect`. */
const expected = ["status", "rstatus", "string", "rstring"];

const time = /^\d{1,9}(us|ms|s|m|h|d)?$/;
const number = /^\d{1,9}$/;

/** The allowed backend timeouts. `timeout client` belongs to the frontend. */
const timeouts = ["server", "server-fin", "connect", "tunnel", "queue", "check", "tarpit", "http-request"];

/** Options without arguments. Each can be negated with `no`. */
const options = new Set([
  ...[
    "abortonclose",
    "allbackups",
    "http-buffer-request",
    "http-keep-alive",
    "http-no-delay",
    "http-pretend-keepalive",
  ],
  ...["http-server-close", "httpclose", "httplog", "tcplog", "persist", "prefer-last-server", "srvtcpka", "tcpka"],
  ...["log-health-checks", "ldap-check", "redis-check", "ssl-hello-chk", "smtpchk", "tcp-check"],
]);

/** The value substituted for marathon-lb's section name and bind address placeholders. */
const ownSection = "own";

/** The placeholders of marathon-lb's section header templates. */
export const headPlaceholders = {
  ...{ backend: ownSection, bindAddr: ownSection, balance: "", mode: "" },
  ...{ servicePort: "", sslCert: "", bindOptions: "" },
};

/** The parsed content of a configuration label. */
export interface Statements {
  /** Lines of the backend. */
  lines: string[];
  /** `timeout client`, for the app's service port. */
  clientTimeout?: string;
  balance?: string;
  mode?: Mode;
  /** The sticky session cookie line. */
  cookie?: string;
}

/**
 * Reads a label that contains HAProxy configuration. Every line is parsed, checked against an allowlist for the app's
 * own backend, and re-serialized.
 * @throws Error that names what is not allowed
 */
export function readStatements(text: string): Statements {
  const statements: Statements = { lines: [] };
  for (const line of text.split(/\r?\n/)) {
    const words = readWords(line);
    if (words.length > 0) addStatement(statements, words);
  }
  return statements;
}

function addStatement(statements: Statements, words: readonly string[]): void {
  const [statement = "", first = "", second = ""] = words;
  const add = (line: readonly string[]) => statements.lines.push(writeWords(line));
  switch (statement) {
    // Section headers from marathon-lb's default templates. Drover writes its own.
    case "backend":
    case "frontend":
    case "bind":
      if (first !== ownSection) throw new Error(`'${statement} ${first}' is not allowed: Drover sets it`);
      return;
    case "use_backend":
    case "default_backend":
      if (first !== ownSection || second !== "") throw new Error(`only '${statement} {backend}' is allowed`);
      return;
    case "mode":
      if (first === "") return;
      if (first !== "http" && first !== "tcp") throw new Error(`'${first}' is neither http nor tcp`);
      statements.mode = first;
      return;
    case "balance":
      if (first !== "") statements.balance = parseBalance(words.slice(1).join(" "));
      return;
    case "timeout":
      if (!isTime(second)) throw new Error(`'${second}' is not a valid duration (such as 30s or 5m, up to 24d)`);
      if (first === "client") statements.clientTimeout = second;
      else if (timeouts.includes(first)) add(words.slice(0, 3));
      else throw new Error(`'timeout ${first}' is not allowed`);
      return;
    case "option":
      if (first === "forwardfor") return;
      if (first === "httpchk") for (const line of httpCheckOption(words)) add(line);
      else if (options.has(first) && words.length === 2) add(words);
      else throw new Error(`'${words.join(" ")}' is not allowed`);
      return;
    case "no":
      if (first !== "option" || !options.has(second)) throw new Error(`'${words.join(" ")}' is not allowed`);
      return void add(words.slice(0, 3));
    case "retries":
    case "fullconn":
      if (!number.test(first)) throw new Error(`'${first}' is not a valid number`);
      return void add(words.slice(0, 2));
    case "acl":
      if (!/^[A-Za-z0-9_.-]+$/.test(first)) throw new Error(`'${first}' is not a valid ACL name`);
      checkCriterion(words.slice(2));
      return void add(words);
    case "cookie":
      statements.cookie = stickyCookie(words.slice(1));
      return;
    case "http-check":
      return void add(httpCheck(words));
    case "http-request":
    case "http-response":
      return void add(httpRule(words));
    case "redirect":
      return void add(redirect(words));
    default:
      if (/^(req|rsp)[a-z]+$/.test(statement)) return void add(legacyRule(words));
      throw new Error(`'${statement}' is not allowed`);
  }
}

/**
 * The `cookie` line for a name and options. It is always `dynamic` (derived from the server's address), because
 * servers added at run time cannot be given a cookie value.
 * @throws Error that names what is not allowed
 */
export function stickyCookie([name = "", ...options]: readonly string[]): string {
  if (!/^[A-Za-z0-9_.-]+$/.test(name)) throw new Error(`'${name}' is not a valid cookie name`);
  for (let i = 0; i < options.length; i++) {
    const option = options[i] ?? "";
    if (cookieOptions.includes(option)) continue;
    const value = options[++i] ?? "";
    const pattern = option === "domain" ? /^[A-Za-z0-9.-]+$/ : /^max(idle|life)$/.test(option) ? time : undefined;
    if (!pattern?.test(value)) throw new Error(`'${`${option} ${value}`.trim()}' is not allowed for a cookie`);
  }
  return writeWords(["cookie", name, ...options, "dynamic"]);
}

const cookieOptions = ["insert", "indirect", "nocache", "httponly", "secure", "postonly", "preserve"];

/**
 * Converts `option httpchk GET /health HTTP/1.1\r\nHost:\ shop` to the syntax of HAProxy 2.2 and later, where headers
 * are arguments of `http-check send`.
 */
function httpCheckOption([, , ...given]: readonly string[]): string[][] {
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
function httpCheck(words: readonly string[]): readonly string[] {
  const [, action = "", ...rest] = words;
  const [kind = "", value, ...more] = rest[0] === "!" ? rest.slice(1) : rest;
  const isExpected = action === "expect" && expected.includes(kind) && value !== undefined && more.length === 0;
  if (!isExpected && !(action === "disable-on-404" && rest.length === 0)) {
    throw new Error(`'${words.join(" ")}' is not allowed`);
  }
  return words;
}
