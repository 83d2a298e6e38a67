import { createHash, createHmac } from "node:crypto";

/** A user's access level. */
export type Access = "write" | "read";

/** The request header in which the ingress proxies pass the user's access level to services. */
export const accessHeader = "x-drover-access";

export interface Login {
  username: string;
  password: string;
}

/** What the ingress proxies need to authenticate users. Contains no passwords. */
export interface AccessSecrets {
  /** The hex SHA-256 of each accepted Authorization header. */
  headers: Readonly<Record<Access, readonly string[]>>;
  /** The Base64 key that signs sessions. */
  sessionKey: string;
}

/** One-way derivation. A fast hash is enough because the password is long and generated. */
const derive = ({ password }: Login, purpose: string) => createHmac("sha256", password).update(purpose);

/** The read-only user. Its password is derived from the admin's and does not reveal it. */
export function viewerLogin(owner: Login): Login {
  return { username: "viewer", password: derive(owner, "viewer").digest("base64url") };
}

/** The user who pushes to the registry. The registry runs on a slave, which must not learn the admin password. */
export function registryPushLogin(owner: Login): Login {
  return { username: owner.username, password: derive(owner, "registry").digest("base64url") };
}

const sessionKeyOf = (owner: Login) => derive(owner, "session").digest("base64");

/**
 * The secrets with which the ingress proxies authenticate the admin and the read-only user.
 * @param formerPassword a second valid admin password, during a rotation
 */
export function accessSecrets(owner: Login, formerPassword = owner.password): AccessSecrets {
  const digest = ({ username, password }: Login) =>
    createHash("sha256")
      .update(`Basic ${Buffer.from(`${username}:${password}`).toString("base64")}`)
      .digest("hex");
  const owners = [...new Set([owner.password, formerPassword])].map((password) => ({ ...owner, password }));
  const headers = { write: owners.map(digest), read: owners.map(viewerLogin).map(digest) };
  return { headers, sessionKey: sessionKeyOf(owner) };
}

/** A logged-in user. */
export interface User {
  name: string;
  access: Access;
}

/** The lifetime of a session. */
export const sessionSeconds = 12 * 3600;

/** Shared by all clusters: if one cluster's domain is below another's, browsers send both session cookies. */
export const cookiePrefix = "__Secure-drover";

/** The Set-Cookie value for a session. */
export function sessionCookie(domain: string, token: string, seconds = sessionSeconds): string {
  return `${cookiePrefix}.${domain}=${token}; Domain=${domain}; Path=/; Max-Age=${seconds}; Secure; HttpOnly; SameSite=Lax`;
}

/** `<kind>:<expiry in Unix seconds>:<base64url name>.<HMAC-SHA256 of the preceding text>` */
function signedToken(sessionKey: string, kind: Access | "ticket", name: string, lifeSeconds: number): string {
  const claim = `${kind}:${Math.floor(Date.now() / 1000) + lifeSeconds}:${Buffer.from(name).toString("base64url")}`;
  return `${claim}.${createHmac("sha256", Buffer.from(sessionKey, "base64")).update(claim).digest("hex")}`;
}

/** A session token in the ingress proxies' format. Browsers send it as a cookie, the CLI as a bearer token. */
export function sessionToken(sessionKey: string, { name, access }: User): string {
  return signedToken(sessionKey, access, name, sessionSeconds);
}

/** A short-lived ticket that the ingress proxies accept from a browser instead of a user and password. */
export function loginTicket(owner: Login, lifeSeconds: number): string {
  return signedToken(sessionKeyOf(owner), "ticket", owner.username, lifeSeconds);
}

/** The PKCE-style challenge that the CLI sends when it starts a login. */
export function pkceChallenge(verifier: string): string {
  return createHash("sha256").update(verifier).digest("base64url");
}
