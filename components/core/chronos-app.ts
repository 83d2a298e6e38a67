import { readFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "@drover/lib/roots";
import { shellCommand } from "@drover/lib/ssh/shell";
import * as pulumi from "@pulumi/pulumi";
import type { Definition } from "../../operations/workloads/definition";
import { MarathonApp } from "../../plugins/drover/sdk/resources";
import type { Environment } from "../../stacks/environment";
import type { BuildRecord } from "../build-record";
import { confinedParameters, users } from "../confinement";
import { imageOf } from "../images";
import type { CoreHost } from "../machines/core-host";
import { chronosFlags, chronosMailEnv } from "./chronos";
import type { SecretsKeys } from "./secrets-key";

const definitionFile = join(packageRoot, "apps", "chronos", "app.json");

/**
 * Chronos as a Marathon app with three instances on different slaves. Both placements use the same jobs in ZooKeeper,
 * so switching between them loses none.
 */
function chronosApp(environment: Environment, image: string): Definition {
  const definition = JSON.parse(readFileSync(definitionFile, "utf8")) as Definition;
  const flags = shellCommand(chronosFlags(environment));
  const parameters = [...confinedParameters, { key: "user", value: users.nobody }];
  return {
    ...definition,
    // Only the slave knows its address, so a shell fills it in.
    cmd: `LIBPROCESS_IP=$HOST exec /chronos/bin/start.sh --hostname $HOST ${flags}`,
    container: {
      type: "DOCKER",
      docker: { image, forcePullImage: false, privileged: false, parameters },
      volumes: [],
    },
    env: { JVM_OPTS: "-Xmx160m", ...chronosMailEnv(environment) },
    ...(environment.monitoring && { labels: { PROMETHEUS_SCRAPE: "true", PROMETHEUS_PATH: "/metrics/prometheus" } }),
  };
}

/** Runs Chronos on Marathon. */
export function runChronosOnMarathon(
  environment: Environment,
  build: BuildRecord,
  hosts: readonly CoreHost[],
  keys: SecretsKeys,
  opts: pulumi.CustomResourceOptions,
): MarathonApp {
  const definition = chronosApp(environment, imageOf("chronos", environment, build));
  const mailPassword = environment.alerts.email?.password;
  return new MarathonApp(
    "chronos",
    {
      core: pulumi.all(hosts.map(({ ssh }) => ssh)),
      definition,
      secrets: pulumi.output(keys.chronos).apply(
        (key): Record<string, string> => ({
          ...(key && { CHRONOS_SECRETS_KEY: key }),
          ...(mailPassword && { CHRONOS_MAIL_PASSWORD: mailPassword }),
        }),
      ),
      secretsKey: keys.marathon,
      timeoutSeconds: environment.readyTimeoutSeconds,
      rollBack: false,
    },
    opts,
  );
}
