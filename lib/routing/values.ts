import { isIP } from "node:net";
import { quotedWord } from "../haproxy";

export type Mode = "http" | "tcp";

/** Parsers for label values. Each throws an Error for an invalid value. */

/** The values that marathon-lb reads as true. It reads everything else as false, including typos. */
const yes = ["true", "t", "yes", "y"];
const no = ["false", "f", "no", "n", ""];

const urlPath = /^\/[A-Za-z0-9._~!$&'()*+,;=:@%/-]*$/;
const algorithm =
  /^(roundrobin|static-rr|leastconn|first|source|random(\([1-9]\))?|uri( (whole|path-only|(len|depth) [1-9]\d{0,3}))*|url_param [\w-]+|(hdr|rdp-cookie)\([\w-]+\))$/;
/** A crypt(3) hash: `$5$salt$digest`, or the traditional 13 characters. */
const cryptHash = /^(\$[a-z0-9]{1,3}\$[A-Za-z0-9./,=$]{8,200}|[A-Za-z0-9./]{13})$/;

export function parseBoolean(text: string): boolean {
  const word = text.trim().toLowerCase();
  if (!yes.includes(word) && !no.includes(word)) throw new Error(`'${text}' is neither true nor false`);
  return yes.includes(word);
}

export function parseMode(text: string): Mode {
  const mode = text.trim().toLowerCase();
  if (mode !== "http" && mode !== "tcp") throw new Error(`'${text}' is neither http nor tcp`);
  return mode;
}

/** One of HAProxy's algorithms. */
export function parseBalance(text: string): string {
  const words = text.trim();
  if (!algorithm.test(words))
    throw new Error(`'${text}' is not a valid balancing algorithm, such as roundrobin or leastconn`);
  return words;
}

export function parsePath(text: string): string {
  const path = text.trim();
  if (!urlPath.test(path)) throw new Error(`'${text}' is not a valid path, such as /api`);
  return path;
}

/** Parses `-i /api /v2`. Matching is always case-insensitive, with or without `-i`. */
export function parsePaths(text: string): string[] {
  const words = text.split(/\s+/).filter((word) => word !== "" && word !== "-i");
  return words.map((word) => parsePath(word).toLowerCase());
}

export interface Auth {
  realm: string;
  user: string;
  /** A crypt(3) hash. */
  password: string;
}

/** `realm:user:password` */
export function parseAuth(text: string): Auth {
  const [realm = "", user = "", password = "", ...rest] = text.split(":");
  if (realm === "" || user === "" || rest.length > 0)
    throw new Error("it must be realm:user:password, with the password hashed by crypt(3)");
  return { realm, user, password };
}

/** A line of a `userlist` section. */
export function userLine(user: string, password: string): string {
  if (user === "") throw new Error("a user needs a name");
  if (!cryptHash.test(password)) throw new Error("the password is not hashed: hash it with `openssl passwd -5`");
  return `user ${quotedWord(user)} password ${quotedWord(password)}`;
}

const unitMs: Readonly<Record<string, number>> = { us: 0.001, ms: 1, s: 1e3, m: 6e4, h: 36e5, d: 864e5 };

/** Whether a word is a valid HAProxy duration. HAProxy stores 31 bits of milliseconds, about 24 days. */
export function isTime(word: string, minMs = 0): boolean {
  const [, amount, unit = "ms"] = /^(\d{1,9})(us|ms|s|m|h|d)?$/.exec(word) ?? [];
  const ms = Number(amount) * (unitMs[unit] ?? 1);
  return ms >= minMs && (ms === 0 || ms >= 1) && ms < 2 ** 31;
}

/** `10.1.40.0/24 10.1.55.43` */
export function parseNetworks(text: string): string[] {
  const networks = text.split(/\s+/).filter((word) => word !== "");
  if (networks.length === 0) throw new Error("it lists no networks");
  for (const network of networks) {
    const [address = "", bits = "0", ...rest] = network.split("/");
    const longest = isIP(address) === 6 ? 128 : 32;
    if (isIP(address) === 0 || !/^\d{1,3}$/.test(bits) || Number(bits) > longest || rest.length > 0) {
      throw new Error(`'${network}' is neither an address nor a network such as 10.1.40.0/24`);
    }
  }
  return networks;
}
