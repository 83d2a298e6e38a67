import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { App } from "@drover/lib/marathon/types";
import { stringify } from "yaml";
import { stateDir } from "../../../cli/host/paths";
import { configFile } from "../../../cli/pulumi/stack";
import type { Outputs } from "../../../cli/pulumi/state";
import { type CommandResult, RunningCommand, succeeded } from "../../cluster/support/cli";
import { PublicEndpoint } from "../../cluster/support/public-endpoint";
import { ensure, until } from "../../cluster/support/until";

export const stack = "selftest-drill";

/** Stands in for `.drover/`, so that the drill can delete it. */
const drillState = join(stateDir, "drill");

export const password = "throwaway backup password";

/** Where the drill's backups go, and what restic needs to get there. */
export interface Repository {
  repository: string;
  variables?: Record<string, string>;
}

/** A small cluster with internal authentication, which is operated through the command only. */
export class DrillCluster {
  private current: PublicEndpoint | undefined;

  get frontDoor(): PublicEndpoint {
    if (!this.current) throw new Error("the drill's cluster is not up");
    return this.current;
  }

  start(args: readonly string[], variables: Record<string, string> = {}): RunningCommand {
    return this.command("./drover", args, variables);
  }

  run(args: readonly string[], variables?: Record<string, string>): Promise<CommandResult> {
    return this.start(args, variables).ended;
  }

  /** @returns the standard output @throws Error unless the command succeeds */
  async drover(...args: string[]): Promise<string> {
    return (await succeeded(this.run(args))).stdout.trim();
  }

  async up(backup: Repository & { schedule: string }): Promise<void> {
    const settings = {
      cloud: "docker",
      internalAuth: "true",
      slaves: "1",
      domain: `${stack}.drover.localhost`,
      core: { ops100: { id: 1 } },
      network: { subnet: "10.69.0.0/24" },
      frontDoor: { httpPort: 8069, httpsPort: 8469 },
      readyTimeoutSeconds: "900",
      limits: { zookeeper: { memoryMb: 256 } },
      blockVolumes: { postgis: { sizeGb: 2 } },
      backup: { ...backup, password, keep: { last: 100 } },
    };
    const config = Object.fromEntries(Object.entries(settings).map(([key, value]) => [`drover:${key}`, value]));
    writeFileSync(configFile(stack), stringify({ config }));
    // The workloads reach Marathon without `drover deploy`, which would build PostGIS.
    await this.drover("setup");
    await this.drover("up", stack);
    const args = ["stack", "output", "--json", "--show-secrets", "-s", stack];
    const { stdout } = await succeeded(this.command(join(drillState, "bin", "pulumi"), args).ended);
    this.current = new PublicEndpoint(JSON.parse(stdout) as Outputs);
  }

  /** What a lost laptop or `git clean -xdf` takes. */
  loseState(): void {
    rmSync(drillState, { recursive: true, force: true });
    rmSync(configFile(stack), { force: true });
  }

  async destroy(): Promise<void> {
    await this.drover("down", stack, "--yes");
    this.loseState();
  }

  onSlave(command: string): Promise<string> {
    return this.drover("ssh", "-e", stack, "slave-000", "sudo", "sh", "-c", command);
  }

  sql(statement: string): Promise<string> {
    return this.drover("exec", "postgis", "--", "su", "postgres", "-c", `psql -qAtc "${statement}"`);
  }

  async chronos<T>(method: string, path: string, body?: object): Promise<T> {
    const answer = await this.frontDoor.request("chronos", `/v1/scheduler/${path}`, { method, body, password: true });
    ensure(answer.status < 300, `Chronos answered ${answer.status}: ${answer.body}`);
    return (answer.body === "" ? undefined : JSON.parse(answer.body)) as T;
  }

  async taskIds(app: string): Promise<string[]> {
    const { tasks } = await this.frontDoor.marathon<{ tasks: { id: string }[] }>(`/v2/apps/${app}/tasks`);
    return tasks.map(({ id }) => id).sort();
  }

  async waitForApps(): Promise<void> {
    await until("all deployments to finish", 600, async () => {
      const { apps } = await this.frontDoor.marathon<{ apps: App[] }>("/v2/apps");
      const waiting = apps.filter((app) => app.deployments.length > 0 || app.tasksRunning < app.instances);
      ensure(waiting.length === 0, `waiting for ${waiting.map(({ id }) => id)}`);
      return true;
    });
  }

  private command(program: string, args: readonly string[], variables: Record<string, string> = {}): RunningCommand {
    const env = {
      DROVER_ENV: stack,
      DROVER_STATE_DIR: drillState,
      PULUMI_HOME: join(drillState, "pulumi"),
      PULUMI_BACKEND_URL: `file://${drillState}/backend?metadata=skip`,
      PULUMI_CONFIG_PASSPHRASE_FILE: join(drillState, "passphrase"),
      ...variables,
    };
    return new RunningCommand(program, args, { env, timeoutSeconds: 1800 });
  }
}
