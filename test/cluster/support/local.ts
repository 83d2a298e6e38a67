import { readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../../../cli/host/paths";
import { outputs, stackExists } from "../../../cli/pulumi/stack";
import type { Outputs } from "../../../cli/pulumi/state";
import { npm, succeeded } from "./cli";
import { stack } from "./environment";
import { PublicEndpoint } from "./public-endpoint";
import { ensure, until } from "./until";

/** The fields of a Marathon task that the tests read. */
export interface Task {
  id: string;
  host: string;
  ports: number[];
  state: string;
  healthCheckResults?: { alive: boolean }[];
}

const healthyTimeoutSeconds = 60;

/** The cluster that the tests share. Each file finds it as the previous one left it, or creates it. */
export class LocalCluster {
  readonly frontDoor: PublicEndpoint;

  private constructor(readonly outputs: Outputs) {
    this.frontDoor = new PublicEndpoint(outputs);
  }

  static async running(): Promise<LocalCluster> {
    if (!(await stackExists(stack))) await succeeded(npm("up", [], { timeoutSeconds: 540 }));
    return new LocalCluster(await outputs(stack));
  }

  /** The cluster with `demo-nginx` on it, healthy. */
  static async withDemo(): Promise<LocalCluster> {
    const cluster = await LocalCluster.running();
    const { status } = await cluster.frontDoor.request("marathon", "/v2/apps/demo-nginx", { password: true });
    if (status === 404) {
      await cluster.frontDoor.marathon("/v2/apps", { method: "POST", body: demoNginx() });
    }
    await cluster.healthyTasks(2);
    await until("demo-nginx behind the load balancer", 60, async () => {
      const answer = await cluster.frontDoor.request("demo-nginx", "/");
      ensure(answer.status === 200, answer);
      return true;
    });
    return cluster;
  }

  async tasks(): Promise<Task[]> {
    return (await this.frontDoor.marathon<{ tasks: Task[] }>("/v2/apps/demo-nginx/tasks")).tasks;
  }

  /** Waits until demo-nginx has exactly `count` tasks, all healthy and responding. */
  async healthyTasks(count: number, timeoutSeconds = healthyTimeoutSeconds): Promise<Task[]> {
    return until(`${count} healthy tasks of demo-nginx`, timeoutSeconds, async () => {
      const tasks = await this.tasks();
      const healthy = tasks.filter(
        ({ state, healthCheckResults = [] }) =>
          state === "TASK_RUNNING" && healthCheckResults.length > 0 && healthCheckResults.every(({ alive }) => alive),
      );
      ensure(healthy.length === count && tasks.length === count, tasks);
      for (const { host, ports } of tasks) {
        const { status } = await fetch(`http://${host}:${ports[0]}/`, { signal: AbortSignal.timeout(30_000) });
        ensure(status === 200, `${host}:${ports[0]} returned HTTP ${status}`);
      }
      return tasks;
    });
  }

  /** Sets the number of instances, and waits for them. */
  async scaleDemo(instances: number): Promise<Task[]> {
    await this.frontDoor.marathon("/v2/apps/demo-nginx", { method: "PUT", body: { instances } });
    return this.healthyTasks(instances);
  }

  machine(hostname: string): Outputs["machines"][number] {
    const found = this.outputs.machines.find((machine) => machine.hostname === hostname);
    if (!found) throw new Error(`there is no machine ${hostname}`);
    return found;
  }

  hostnameOf(address: string): string {
    return this.outputs.machines.find((machine) => machine.address === address)?.hostname ?? address;
  }

  /** The names of all slaves. */
  slaves(): string[] {
    return this.outputs.machines.filter(({ role }) => role === "slave").map(({ hostname }) => hostname);
  }

  core(): Outputs["machines"] {
    return this.outputs.machines.filter(({ role }) => role === "core");
  }
}

export const demoNginxFile = join(root, "apps", "demo-nginx", "app.json");

export function demoNginx(): unknown {
  return JSON.parse(readFileSync(demoNginxFile, "utf8"));
}
