import {
  type Access,
  type AccessSecrets,
  accessHeader,
  cookiePrefix,
  sessionCookie,
  sessionSeconds,
} from "@drover/lib/access";
import { quotedFormat } from "@drover/lib/haproxy";
import { base64, host, sha256Hex } from "./syntax";

/** The public prefix for the login page and its assets, on every host that requires a login. */
export const AUTH_PATH = "/_drover/";

export const LOGIN_PATH = `${AUTH_PATH}login`;

/** POST with a password or a ticket creates a session. DELETE logs out. */
export const SESSION_PATH = `${AUTH_PATH}session`;

/**
 * Frontend rules that require a login on some hosts: basic authentication, or a session. A session is a signed cookie
 * or bearer token (lib/access.ts), so every proxy can verify it without shared state. The rules set `txn.access` to the
 * access level and `txn.user` to the Base64 user name. Passwords and session cookies are never forwarded.
 * @param hosts the hosts that require a login
 */
export function accessRules(domain: string, hosts: readonly string[], { headers, sessionKey }: AccessSecrets): string {
  const name = `${cookiePrefix}.${host(domain, "domain")}`;
  const signature = `var(txn.claim),hmac(sha256,${base64(sessionKey, "sessionKey")}),hex,lower`;
  const setCookie = (value: string, seconds: number) =>
    `http-request return status 204 hdr Set-Cookie "${sessionCookie(domain, value, seconds)}"`;
  const digests = (access: Access) => headers[access].map((each) => sha256Hex(each, `headers.${access}`)).join(" ");
  const reject = (status: number, text: string) =>
    `http-request return status ${status} content-type text/plain string "${text}\\n"`;
  const realm = quotedFormat(`Basic realm="${domain}", charset="UTF-8"`);
  return `  acl needs_login var(txn.host) -m str ${hosts.join(" ")}
  acl auth_path path_beg ${AUTH_PATH}
  acl session path ${SESSION_PATH}
  acl get method GET
  acl post method POST

  http-request set-var(txn.digest) req.fhdr(authorization),sha2(256),hex,lower if needs_login
  http-request set-var(txn.access) str(write) if { var(txn.digest) -m str ${digests("write")} }
  http-request set-var(txn.access) str(read) if { var(txn.digest) -m str ${digests("read")} }
  acl known var(txn.access) -m found
  http-request set-var(txn.user) req.fhdr(authorization),bytes(6),b64dec,field(1,:),ub64enc if known

  http-request set-var(txn.token) http_auth_bearer if needs_login !known
  http-request set-var(txn.token) req.cook(${name}) if needs_login !session !{ req.hdr(authorization) -m found }
  http-request set-var(txn.claim) var(txn.token),field(1,.)
  http-request set-var(txn.signature) var(txn.token),field(2,.)
  http-request set-var(txn.expiry) var(txn.claim),field(2,:)
  acl ticket var(txn.claim) -m beg ticket:
  acl signed ${signature},secure_memcmp(txn.signature)
  acl unexpired date,neg,add(txn.expiry) gt 0
  http-request set-var(txn.access) str(write) if session ticket signed unexpired
  http-request set-var(txn.access) var(txn.claim),field(1,:) if !session !ticket signed unexpired
  http-request set-var(txn.user) var(txn.claim),field(3,:) if known signed

  http-request del-header Authorization if needs_login
  http-request set-header ${accessHeader} %[var(txn.access)] if needs_login
  http-request set-var(txn.cookies) 'req.fhdr(cookie),regsub("${cookiePrefix}[^=;]*=[^;]*;? *","",g)' if { req.fhdr(cookie) -m sub ${cookiePrefix} }
  http-request set-header Cookie %[var(txn.cookies)] if { var(txn.cookies) -m found }

  # CSRF protection: browsers add credentials to any site's requests, so other sites may only link here.
  acl cross_site req.hdr(sec-fetch-site) -m str cross-site same-site
  acl navigation var(txn.navigation) -m bool
  http-request set-var(txn.navigation) bool(true) if get { req.hdr(sec-fetch-mode) navigate } { req.hdr(sec-fetch-dest) document }
  ${reject(403, "Cross-site requests are not allowed.")} if needs_login cross_site !navigation

  http-request set-var(txn.expiry) date(${sessionSeconds}) if session post known
  http-request set-var(txn.claim) var(txn.access),concat(:,txn.expiry),concat(:,txn.user) if session post known
  ${setCookie(`%[var(txn.claim)].%[${signature}]`, sessionSeconds)} if session post known
  ${setCookie("", 0)} if needs_login session { method DELETE }

  http-request set-path ${LOGIN_PATH} if needs_login !known navigation !auth_path
  acl browser req.hdr(sec-fetch-mode) -m found
  http-request return status 401 content-type text/plain string "Authentication required.\\n" hdr WWW-Authenticate ${realm} if needs_login !known !browser !auth_path
  ${reject(401, "Invalid user name or password, or the session has expired.")} if needs_login !known !auth_path or needs_login !known !get

  acl changes req.hdr(upgrade) -m found
  acl changes path,url_dec -m reg ^/+(logging|profiler)/
  acl read_only var(txn.access) -m str read
  ${reject(403, "This user has read-only access.")} if read_only changes or read_only !{ method GET HEAD }
`;
}
