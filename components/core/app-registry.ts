import { readFileSync } from "node:fs";
import { join } from "node:path";
import { registryPushLogin } from "@drover/lib/access";
import { packageRoot } from "@drover/lib/roots";
import * as pulumi from "@pulumi/pulumi";
import { hashSync } from "bcryptjs";
import type { Definition } from "../../operations/workloads/definition";
import { Certificate, type Identity, MarathonApp } from "../../plugins/drover/sdk/resources";
import type { Environment } from "../../stacks/environment";
import { appRegistry } from "../../templates/cloud-init/app-registry";
import type { Logins } from "../auth/logins";
import { deriveMutualTlsCredentials } from "../auth/mutual-tls";
import type { BuildRecord } from "../build-record";
import { confinedParameters } from "../confinement";
import { imageOf } from "../images";
import type { CoreHost } from "../machines/core-host";
import type { SecretsKeys } from "./secrets-key";

const definitionFile = join(packageRoot, "apps", "docker", "app.json");

/** A fixed salt keeps the app's definition stable. The password is random, so it needs no other. */
const noSalt = `$2b$04$${".".repeat(22)}`;

/** The registry's images are on the shared volume, so it can start on any slave. */
function registryApp({ limits, internalAuth }: Environment, image: string): Definition {
  const definition = JSON.parse(readFileSync(definitionFile, "utf8")) as Definition & {
    container: object;
    healthChecks: { port?: number }[];
  };
  const { memoryMb = definition.mem, cpus = definition.cpus } = limits.registry ?? {};
  return {
    ...definition,
    // Marathon has no client certificate for the read port. The container exits anyway if that server does.
    healthChecks: definition.healthChecks.filter(({ port }) => !internalAuth || port !== appRegistry.port),
    mem: memoryMb,
    cpus,
    container: { ...definition.container, docker: { image, parameters: confinedParameters } },
  };
}

export interface AppRegistryArgs {
  environment: Environment;
  identity: Identity;
  build: BuildRecord;
  hosts: readonly CoreHost[];
  keys: SecretsKeys;
  logins: pulumi.Output<Logins> | undefined;
}

/** Runs the cluster's image registry on Marathon. The push password is derived from the admin's. */
export function runAppRegistry(
  { environment, identity, build, hosts, keys, logins }: AppRegistryArgs,
  opts: pulumi.CustomResourceOptions,
): MarathonApp {
  const { caCertificate, caKey, username, password } = identity;
  const issued = new Certificate(
    "app-registry",
    { caCertificate, caKey, commonName: appRegistry.host },
    { parent: opts.parent },
  );
  const clientCas = logins?.apply(async (known) => (await deriveMutualTlsCredentials(known, "registry")).authorities);
  const secrets = pulumi
    .all([issued.certificate, issued.key, username, password, clientCas])
    .apply(([certificate, key, user, secret, readers]) => ({
      CERTIFICATE_FILE: certificate,
      KEY_FILE: key,
      ...(readers && { READERS_FILE: readers }),
      WRITERS_FILE: `${user}:${hashSync(registryPushLogin({ username: user, password: secret }).password, noSalt)}`,
    }));
  return new MarathonApp(
    "app-registry",
    {
      core: pulumi.all(hosts.map(({ ssh }) => ssh)),
      definition: registryApp(environment, imageOf("registry", environment, build)),
      secrets,
      secretsKey: keys.marathon,
      timeoutSeconds: environment.readyTimeoutSeconds,
      rollBack: false,
    },
    opts,
  );
}
