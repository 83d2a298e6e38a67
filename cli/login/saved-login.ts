import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fixedLookup } from "@drover/lib/http/fixed-lookup";
import type { ConnectionOptions } from "@drover/lib/marathon/connection";
import { stateDir } from "../host/paths";

/** How to reach a cluster without its state. */
export interface ClusterAddress {
  /** As in the stack's outputs. */
  endpoints: Record<string, string>;
  /** PEM. Default: the system's CAs. */
  ca?: string;
  /** Default: resolved by DNS. */
  address?: string;
}

/** What `drover login` stores. */
export interface SavedLogin extends ClusterAddress {
  token: string;
}

const fileOf = (environment: string) => join(stateDir, "logins", `${environment}.json`);

export function connectionTo({ endpoints, ca, address }: ClusterAddress): ConnectionOptions {
  return { urls: [endpoints.marathon ?? ""], ca, ...(address && { lookup: fixedLookup(address) }) };
}

export function savedLogin(environment: string): SavedLogin | undefined {
  const file = fileOf(environment);
  return existsSync(file) ? (JSON.parse(readFileSync(file, "utf8")) as SavedLogin) : undefined;
}

export function saveLogin(environment: string, login: SavedLogin): void {
  mkdirSync(dirname(fileOf(environment)), { recursive: true, mode: 0o700 });
  writeFileSync(fileOf(environment), JSON.stringify(login), { mode: 0o600 });
}

export function forgetLogin(environment: string): void {
  rmSync(fileOf(environment), { force: true });
}
