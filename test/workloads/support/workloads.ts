import { outputs } from "../../../cli/pulumi/stack";
import type { Outputs } from "../../../cli/pulumi/state";
import { initStack } from "../../../cli/test/init-stack";
import { pulumi, run, succeeded } from "../../cluster/support/cli";
import { docker } from "../../cluster/support/engine";
import { PublicEndpoint } from "../../cluster/support/public-endpoint";
import { ensure, until } from "../../cluster/support/until";

/** The environment that runs every app of apps/. */
export const environment = "workloads";

/** The fields of a Marathon app that these tests read. */
export interface App {
  id: string;
  instances: number;
  tasksHealthy: number;
  tasksRunning: number;
  healthChecks?: unknown[];
  env: Record<string, string>;
  container: { docker: { image: string } };
  deployments: unknown[];
  tasks: { id: string; host: string; ports: number[]; state: string }[];
}

/** Runs a `drover` command on that environment and returns its stdout. */
export async function drover(command: string, ...args: readonly string[]): Promise<string> {
  return (await succeeded(run("./drover", [command, "-e", environment, ...args]))).stdout.trim();
}

/** Runs a shell command in an app's instance. */
export const inApp = (app: string, line: string) => drover("exec", app, "--", line);

/** Runs a shell command as root on a slave. */
export const onSlave = (line: string) =>
  succeeded(run("./drover", ["ssh", `${environment}/slave-000`, "--", "sudo", "sh", "-c", line]));

/** The database's password. */
export const password = "of the tests";

/** The preparation that apps/README.md describes. */
const passwordPaths = ["postgis.secrets.POSTGRES_PASSWORD", "postgis-backup.secrets.PGPASSWORD"];
const nightlyScript = "mkdir -p /mnt/gv0/nightly-script && printf '#!/bin/sh\\n' >/mnt/gv0/nightly-script/nightly.sh";

/** The cluster with every app of apps/ on it. */
export class Workloads {
  readonly frontDoor: PublicEndpoint;

  private constructor(readonly outputs: Outputs) {
    this.frontDoor = new PublicEndpoint(outputs);
  }

  /** Creates the cluster, or updates an existing one. */
  static async up(): Promise<Workloads> {
    await initStack(environment);
    for (const path of passwordPaths) {
      const setSecret = ["config", "set", "--secret", "--path", `drover:apps.${path}`, password, "-s", environment];
      await succeeded(pulumi(setSecret));
    }
    const { seconds } = await succeeded(run("./drover", ["up", environment], { timeoutSeconds: 1_100 }));
    console.log(`up ${environment}: ${seconds.toFixed(0)} s`);
    await onSlave(nightlyScript);
    return new Workloads(await outputs(environment));
  }

  async apps(): Promise<App[]> {
    return (await this.frontDoor.marathon<{ apps: App[] }>("/v2/apps?embed=apps.tasks&embed=apps.deployments")).apps;
  }

  async app(id: string): Promise<App> {
    return (await this.frontDoor.marathon<{ app: App }>(`/v2/apps/${id}`)).app;
  }

  /** Changes an app's fields, and waits until all apps are healthy. */
  async change(id: string, fields: object): Promise<void> {
    await this.frontDoor.marathon(`/v2/apps/${id}`, { method: "PUT", body: fields });
    await this.healthy(120);
  }

  /** Waits until every instance of every app is healthy, or running if it has no health check. */
  async healthy(timeoutSeconds: number): Promise<App[]> {
    return until("every app to be healthy", timeoutSeconds, async () => {
      const apps = await this.apps();
      const missing = apps.filter(({ instances, healthChecks = [], tasksHealthy, tasksRunning, deployments }) => {
        return deployments.length > 0 || (healthChecks.length > 0 ? tasksHealthy : tasksRunning) !== instances;
      });
      ensure(missing.length === 0, missing.map(({ id }) => id).join(", "));
      return apps;
    });
  }

  slaves(): string[] {
    return this.outputs.machines.filter(({ role }) => role === "slave").map(({ hostname }) => hostname);
  }

  /** Powers a machine off or on. */
  async power(hostname: string, action: "kill" | "start"): Promise<void> {
    await docker(action, `drover-${environment}-${hostname}`);
  }

  /** Waits until `count` slaves are active. */
  async waitForSlaves(count: number): Promise<void> {
    await until(`${count} slaves`, 180, async () => {
      const { slaves } = await this.frontDoor.mesos<{ slaves: { active: boolean }[] }>("/slaves");
      ensure(slaves.filter(({ active }) => active).length === count, slaves);
      return true;
    });
  }
}
