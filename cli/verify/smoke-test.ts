import { get } from "@drover/lib/http/tunnel";
import type { App } from "@drover/lib/marathon/types";
import { retry } from "@drover/lib/poll";
import { execOn } from "@drover/lib/ssh/connection";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import { awaitApp } from "../../operations/workloads/await-app";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment } from "../../stacks/environment";
import type { RunningCluster } from "../cluster/cluster";
import { slaveLogins } from "../cluster/slave";
import { sshTarget } from "../cluster/ssh-targets";
import { allJobs, runJob } from "../jobs/jobs";
import { appIdWith, firstTaskPath, testApp, testName, type VolumeKind, volumeKinds } from "./test-app";

/** A cloud may take five minutes to detach the app's disk, and as long to attach it. */
const appTimeoutSeconds = 600;

const inspectTimeoutMs = 30_000;
const routeTimeoutMs = 15_000;
const jobTimeoutMs = 60_000;

const retryFor = <T>(timeoutMs: number, work: () => Promise<T>): Promise<T> =>
  retry(work, { timeoutMs: machineTimeout(timeoutMs), intervalMs: 500 });

/** The steps of `drover verify`, in order. Each returns what it observed. */
export class SmokeTest {
  private readonly volumes: readonly VolumeKind[];
  private app: App | undefined;

  constructor(
    private readonly cluster: RunningCluster,
    private readonly environment: Environment,
    private readonly progress: (line: string) => void,
  ) {
    this.volumes = volumeKinds(environment);
  }

  /** The id of the app's only task. */
  private get task(): string {
    return this.app?.tasks?.[0]?.id ?? "";
  }

  private async awaitApp(): Promise<string> {
    const wait = { timeoutSeconds: machineTimeout(appTimeoutSeconds) };
    this.app = await awaitApp(this.cluster, appIdWith(this.volumes), wait, this.progress);
    return this.cluster.machineName(this.app.tasks?.[0]?.host ?? "");
  }

  /** The app's address at the load balancer. */
  private get url(): URL {
    const url = new URL(this.cluster.outputs.endpoints.frontDoor ?? "");
    url.hostname = `${testName}.${url.hostname}`;
    return url;
  }

  /** Reads a file that the app serves, through the load balancer. */
  private async page(path: string): Promise<string> {
    const address = this.url.origin;
    const { status, body } = await this.cluster.getPublic(`${address}${path}`);
    if (status !== 200) throw new Error(`${address}${path} returned ${status}`);
    return body.trim();
  }

  /** Only the slaves know the image: the cluster may run another release than this command. */
  private async proxyImage(): Promise<string> {
    const { name, outputs } = this.cluster;
    const inspect = "docker container inspect --format '{{.Config.Image}}' haproxy";
    let failure = new Error(`no slave is registered. To see why, run: drover status ${name}`);
    for (const slave of await slaveLogins(this.cluster)) {
      try {
        return (await execOn(sshTarget(name, outputs, slave), inspect, machineTimeout(inspectTimeoutMs))).trim();
      } catch (error) {
        failure = error as Error;
      }
    }
    throw failure;
  }

  async deploy(): Promise<string> {
    const run = Date.now().toString(36);
    await this.cluster.marathon.putApp(
      appIdWith(this.volumes),
      testApp(run, await this.proxyImage(), this.url.hostname, this.volumes),
    );
    return `healthy on ${await this.awaitApp()}`;
  }

  async byName(): Promise<string> {
    await retryFor(routeTimeoutMs, () => this.page("/"));
    return `${testName} responds through the load balancer`;
  }

  async byPort(): Promise<string> {
    const port = this.app?.container?.portMappings?.[0]?.servicePort ?? 0;
    const slaves = await slaveLogins(this.cluster);
    const probe = async ({ hostname, address }: { hostname: string; address: string }) => {
      const { status } = await get(this.cluster.link.dial, address, port, "/", routeTimeoutMs);
      if (status !== 200) throw new Error(`port ${port} of ${hostname} returned ${status}`);
    };
    await Promise.all(slaves.map((slave) => retryFor(routeTimeoutMs, () => probe(slave))));
    return `port ${port} responds on ${slaves.length === 1 ? "the slave" : `all ${slaves.length} slaves`}`;
  }

  /** The new task must start where its block volume can follow. */
  private async replaceTask(): Promise<void> {
    const [{ marathon }, id] = [this.cluster, appIdWith(this.volumes)];
    const slave = this.environment.slaves.find(({ address }) => address === this.app?.tasks?.[0]?.host);
    if (slave && cloudFacts(this.environment).volumes.staysInZone) {
      await marathon.putApp(id, { constraints: [["zone", "CLUSTER", slave.zone]] }, { replace: false });
    } else {
      await marathon.restartApp(id);
    }
  }

  async keepData(): Promise<string> {
    const { volumes } = this;
    const first = this.task;
    await this.replaceTask();
    const host = await this.awaitApp();
    for (const volume of volumes) {
      const found = await retryFor(routeTimeoutMs, () => this.page(firstTaskPath(volume)));
      if (found !== first || this.task === first) throw new Error(`the ${volume} volume lost its data`);
    }
    return `a new task on ${host} reads what the first one wrote: ${volumes.join(" and ")} volume`;
  }

  async runJob(): Promise<string> {
    const job = { name: testName, command: "true", schedule: "R1/2099-01-01T00:00:00Z/P1D", cpus: 0.1, mem: 32 };
    await this.cluster.request("chronos", "/v1/scheduler/iso8601", { method: "POST", body: job });
    await runJob(this.cluster, testName);
    return retryFor(jobTimeoutMs, async () => {
      const found = (await allJobs(this.cluster)).find(({ name }) => name === testName);
      if (!found?.lastSuccess)
        throw new Error(`the job did not succeed within ${machineTimeout(jobTimeoutMs) / 1000} s: ${found?.state}`);
      return "succeeded";
    });
  }
}
