import { isIP } from "node:net";
import { quotedWord } from "@drover/lib/haproxy";
import type { Mode } from "../routes/types";

/** Values of single labels. Each function throws an Error that says what is wrong with the value. */

/** What marathon-lb takes for true; everything else is false there, typing errors too. */
const yes = ["true", "t", "yes", "y"];
const no = ["false", "f", "no", "n", ""];

const urlPath = /^\/[A-Za-z0-9._~!$&'()*+,;=:@%/-]*$/;
const algorithm =
  /^(roundrobin|static-rr|leastconn|first|source|random(\([1-9]\))?|uri( (whole|path-only|(len|depth) [1-9]\d{0,3}))*|url_param [\w-]+|(hdr|rdp-cookie)\([\w-]+\))$/;
/** What crypt(3) makes: `$5$salt$digest`, or 13 characters of the old kind. */
const crypted = /^(\$[a-z0-9]{1,3}\$[A-Za-z0-9./,=$]{8,200}|[A-Za-z0-9./]{13})$/;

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
  if (!algorithm.test(words)) throw new Error(`'${text}' is no balancing algorithm, such as roundrobin or leastconn`);
  return words;
}

export function parsePath(text: string): string {
  const path = text.trim();
  if (!urlPath.test(path)) throw new Error(`'${text}' is no path, such as /api`);
  return path;
}

/** `-i /api /v2`. Letters count alike, large and small, with `-i` and without. */
export function parsePaths(text: string): string[] {
  const words = text.split(/\s+/).filter((word) => word !== "" && word !== "-i");
  return words.map((word) => parsePath(word).toLowerCase());
}

export interface Auth {
  realm: string;
  user: string;
  /** As crypt(3) makes it. */
  password: string;
}

/** `realm:user:password` */
export function parseAuth(text: string): Auth {
  const [realm = "", user = "", password = "", ...rest] = text.split(":");
  if (realm === "" || user === "" || rest.length > 0)
    throw new Error("it must be realm:user:password, crypted by crypt(3)");
  return { realm, user, password };
}

/** A line of a list of users. */
export function userLine(user: string, password: string): string {
  if (user === "") throw new Error("a user needs a name");
  if (!crypted.test(password)) throw new Error("its password is not crypted: `openssl passwd -5` makes one");
  return `user ${quotedWord(user)} password ${quotedWord(password)}`;
}

const unitMs: Readonly<Record<string, number>> = { us: 0.001, ms: 1, s: 1e3, m: 6e4, h: 36e5, d: 864e5 };

/** Whether HAProxy takes a word for a time: it counts milliseconds in 31 bits, some 24 days. */
export function isTime(word: string, leastMs = 0): boolean {
  const [, amount, unit = "ms"] = /^(\d{1,9})(us|ms|s|m|h|d)?$/.exec(word) ?? [];
  const ms = Number(amount) * (unitMs[unit] ?? 1);
  return ms >= leastMs && (ms === 0 || ms >= 1) && ms < 2 ** 31;
}

/** `10.1.40.0/24 10.1.55.43` */
export function parseNetworks(text: string): string[] {
  const networks = text.split(/\s+/).filter((word) => word !== "");
  if (networks.length === 0) throw new Error("it names no network");
  for (const network of networks) {
    const [address = "", bits = "0", ...rest] = network.split("/");
    const longest = isIP(address) === 6 ? 128 : 32;
    if (isIP(address) === 0 || !/^\d{1,3}$/.test(bits) || Number(bits) > longest || rest.length > 0) {
      throw new Error(`'${network}' is neither an address nor a network such as 10.1.40.0/24`);
    }
  }
  return networks;
}
