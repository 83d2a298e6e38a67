import { basicHeader } from "@drover/lib/credentials";
import type * as pulumi from "@pulumi/pulumi";
import { hashSync } from "bcryptjs";
import { type Logins, loginsFolder } from "../auth/logins";
import { httpHealth } from "../core/health";
import type { ServiceFile } from "../core/service-spec";

const configFile = `${loginsFolder}/web.yml`;
const headerFile = `${loginsFolder}/authorization`;

/** A fixed salt keeps the file stable. The password is random, so it needs no other. */
const noSalt = `$2b$04$${".".repeat(22)}`;

export interface WebServer {
  flags: string[];
  files: ServiceFile[];
  health: string[];
}

/** The HTTP server of Prometheus or Alertmanager. With internal authentication, it accepts only the core's password. */
export function webServer(
  address: string,
  port: number,
  publicUrl: string,
  logins: pulumi.Output<Logins> | undefined,
): WebServer {
  const flags = [`--web.listen-address=${address}:${port}`, `--web.external-url=${publicUrl}`];
  if (!logins) return { flags, files: [], health: httpHealth(address, port, "/-/ready") };
  const config = logins.apply((known) => {
    const users = known.accepted("core").map(({ user, password }) => [user, hashSync(password, noSalt)]);
    return JSON.stringify({ basic_auth_users: Object.fromEntries(users) });
  });
  return {
    flags: [...flags, `--web.config.file=${configFile}`],
    files: [
      { path: configFile, content: config, permissions: "0600" },
      { path: headerFile, content: logins.apply((known) => basicHeader(known.of("core"))), permissions: "0600" },
    ],
    health: httpHealth(address, port, "/-/ready", headerFile),
  };
}
