/** Validators for every value that is written to an HAProxy configuration. */

const NAME = /^[A-Za-z0-9][A-Za-z0-9_.-]*$/;
const HOST_NAME = /^(?=.{1,253}$)[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?(\.[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)*$/;
const NETWORK = /^\d{1,3}(\.\d{1,3}){3}\/\d{1,2}$/;
const FILE_PATH = /^\/[A-Za-z0-9_./-]+$/;
const URL_PATH = /^\/[A-Za-z0-9_./~-]*$/;
const SHA256_HEX = /^[0-9a-f]{64}$/;
const BASE64_URL = /^[A-Za-z0-9_-]+$/;
const BASE64 = /^[A-Za-z0-9+/]+=*$/;

function matching(grammar: RegExp, expected: string): (value: string, what: string) => string {
  return (value, what) => {
    if (!grammar.test(value)) {
      throw new Error(`haproxy.cfg: ${what} '${value}' must be ${expected}`);
    }
    return value;
  };
}

/** A name of a server, frontend or backend. */
export const name = matching(NAME, "letters, digits, '_', '.' and '-'");
/** A DNS name in lower case, or an IPv4 address. */
export const host = matching(HOST_NAME, "a host name in lower case or an IPv4 address");
export const network = matching(NETWORK, "a network such as 10.0.0.0/24");
export const filePath = matching(FILE_PATH, "an absolute path of letters, digits, '_', '.', '-' and '/'");
export const urlPath = matching(URL_PATH, "a URL path of letters, digits, '_', '.', '~', '-' and '/'");
export const sha256Hex = matching(SHA256_HEX, "a SHA-256 digest of 64 lower-case hexadecimal digits");
export const base64Url = matching(BASE64_URL, "base64url");
export const base64 = matching(BASE64, "Base64");

export function port(value: number, what: string): number {
  if (!Number.isInteger(value) || value < 1 || value > 65_535) {
    throw new Error(`haproxy.cfg: ${what} '${value}' must be a port from 1 to 65535`);
  }
  return value;
}
