import type { Credentials } from "./credentials";

/** The auth and audit API, shared by the ingress proxy, its route controller (the edge) and the CLI. */

/** GET returns the last `lines` {@link AuditEntry}s, optionally filtered by `match`. Admins only. */
export const auditPath = "/_drover/audit";

/** Returns 204 if an OIDC provider is configured. The login routes are below this path. */
export const oidcPath = "/_drover/oidc";

/** Carries the CLI's `<code> <verifier>`. A header is used because URLs are logged. */
export const proofHeader = "x-drover-proof";

/** In HAProxy's socket directory: the socket on which the edge serves only its own proxy. */
export const authApiSocket = "door.sock";

/** The audit log directory within the routes directory, and the link in it to this machine's log file. */
export const auditFolder = "audit";
export const ownAuditFile = "own";

/** One request that may have changed something. */
export interface AuditEntry {
  /** ISO 8601, by the clock of the proxy's machine. */
  time: string;
  /** The user name, or `oidc:` plus the name from the provider. */
  user: string;
  /** The client's address as the proxy sees it. */
  from: string;
  method: string;
  host: string;
  /** Without the query string. */
  path: string;
  /** The request body's `id`, `name` or `type`; empty if it has none. */
  subject: string;
  /** Absent if no response was logged. */
  status?: number;
}

/** See `drover:oidc` for each field. */
export interface OidcSettings {
  issuer: string;
  clientId: string;
  clientSecret?: string;
  scopes: readonly string[];
  nameClaim: string;
  roleClaim: string;
  admins: readonly string[];
  readers: readonly string[];
}

/** The auth and audit settings of an ingress proxy's edge. */
export interface AuthApiSettings {
  /** The edges of the other core machines. */
  peers: readonly string[];
  /** Authenticate the edges to each other. The first is sent; all are accepted. */
  credentials: readonly Credentials[];
  /** How much of the newest audit log is kept. Default: all of it. */
  auditMb?: number;
  oidc?: OidcSettings & { frontDoor: string; sessionKey: string };
}
