import { readWords, writeWords } from "./config-text";
import { isTime } from "./values";

const number = /^\d{1,9}$/;
const positive = /^[1-9]\d{0,8}$/;
const interval = { test: (word: string) => isTime(word, 1) };
const port = { test: (word: string) => positive.test(word) && Number(word) <= 65_535 };
const oneOf = (...words: string[]) => new RegExp(`^(${words.join("|")})$`);

/** The allowed server options that take a value, with a validator for it. */
const withValue: Readonly<Record<string, Pick<RegExp, "test">>> = {
  ...{ maxconn: number, minconn: number, maxqueue: number, rise: positive, fall: positive, "error-limit": positive },
  ...{ "pool-max-conn": /^(-1|\d{1,9})$/, weight: /^(\d{1,2}|1\d\d|2[0-4]\d|25[0-6])$/, port },
  ...{ slowstart: { test: isTime }, inter: interval, fastinter: interval, downinter: interval },
  ...{ observe: oneOf("layer4", "layer7"), verify: oneOf("none"), proto: oneOf("h1", "h2") },
  sni: /^(ssl_fc_sni|(str|hdr|req\.f?hdr)\([\w.-]+\))(,lower|,field\(1,:\))*$/,
  "on-error": oneOf("fastinter", "fail-check", "sudden-death", "mark-down"),
  "on-marked-down": oneOf("shutdown-sessions"),
};
const withoutValue = new Set([
  "check",
  "backup",
  "ssl",
  "check-ssl",
  "no-check-ssl",
  "send-proxy",
  "send-proxy-v2",
  "tfo",
]);

/** The start of marathon-lb's server template, up to its options. */
const templateHead = /^\s*server\s+\{serverName\}\s+\{host(_ipv4)?\}:\{port\}/;
const ownOptions = /\s+id\s+\{serverId\}|\{(cookie|healthCheck|other)Options\}/g;

/**
 * The options in a line such as `server {serverName} {host_ipv4}:{port}{healthCheckOptions} maxconn 50`, or in one that
 * contains only options.
 * @throws Error that names what is not allowed
 */
export function serverLineOptions(line: string): string {
  const options = line.replace(templateHead, "").replace(ownOptions, "");
  if (/^\s*server\s/.test(options)) {
    throw new Error(
      "an app's servers are its tasks: the line must begin with 'server {serverName} {host_ipv4}:{port}'",
    );
  }
  return serverOptions(options);
}

/** Validates and re-serializes options such as `check inter 5s maxconn 50`. @throws Error that names the option */
export function serverOptions(text: string): string {
  const words = readWords(text);
  for (let i = 0; i < words.length; i++) {
    const word = words[i] ?? "";
    if (withoutValue.has(word)) continue;
    const value = words[++i] ?? "";
    if (!withValue[word]?.test(value)) throw new Error(`'${`${word} ${value}`.trim()}' is not allowed for a server`);
  }
  if ((words.includes("ssl") || words.includes("check-ssl")) && !words.includes("verify")) {
    throw new Error("'ssl' requires 'verify none': the proxies have no CA to verify a task's certificate");
  }
  return writeWords(words);
}
