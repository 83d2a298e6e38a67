import { setTimeout as delay } from "node:timers/promises";
import { get } from "@drover/lib/http/tunnel";
import { appAddress } from "@drover/lib/marathon/app-address";
import type { App } from "@drover/lib/marathon/types";
import { awaitApp } from "../../operations/workloads/await-app";
import type { Cluster } from "../cluster/cluster";
import { slaveLogins } from "../cluster/slave";
import { allJobs, runJob } from "../jobs/jobs";
import { firstTaskPath, testApp, testName } from "./test-app";

/** A cloud may have to make a disk, and a slave to pull the image. */
const appLimitSeconds = 300;

/** How long proxies may take to know an app, and a job to run, in milliseconds. */
const routeLimitMs = 15_000;
const jobLimitMs = 60_000;
const pollMs = 500;

/** Tries until it works; what failed last is thrown when the time is over. */
async function soon<T>(limitMs: number, work: () => Promise<T>): Promise<T> {
  const until = Date.now() + limitMs;
  for (;;) {
    try {
      return await work();
    } catch (error) {
      if (Date.now() > until) throw error;
      await delay(pollMs);
    }
  }
}

/** What a cluster is to be able to do, one thing after the other; each gives what was seen. */
export class SmokeTest {
  private app: App | undefined;

  constructor(
    private readonly cluster: Cluster,
    private readonly hasSharedVolume: boolean,
  ) {}

  /** The id of the app's only task. */
  private get task(): string {
    return this.app?.tasks?.[0]?.id ?? "";
  }

  private async awaitApp(): Promise<string> {
    const wait = { before: undefined, timeoutSeconds: appLimitSeconds };
    this.app = await awaitApp(this.cluster, `/${testName}`, wait, () => {});
    return this.cluster.machineName(this.app.tasks?.[0]?.host ?? "");
  }

  /** Reads a file that the app serves, at the front door. */
  private async page(path: string): Promise<string> {
    const address = this.app && appAddress(this.app, this.cluster.outputs.endpoints.frontDoor ?? "");
    const { status, body } = await this.cluster.getPublic(`${address}${path}`);
    if (status !== 200) throw new Error(`${address}${path} answers ${status}`);
    return body.trim();
  }

  async deploy(): Promise<string> {
    const run = Date.now().toString(36);
    await this.cluster.marathon.putApp(`/${testName}`, testApp(run, this.hasSharedVolume));
    return `healthy on ${await this.awaitApp()}`;
  }

  async byName(): Promise<string> {
    await soon(routeLimitMs, () => this.page("/"));
    return `${testName} answers at the front door`;
  }

  async byPort(): Promise<string> {
    const port = this.app?.container?.portMappings?.[0]?.servicePort ?? 0;
    const slaves = await slaveLogins(this.cluster);
    const ask = async ({ hostname, address }: { hostname: string; address: string }) => {
      const { status } = await get(this.cluster.link.dial, address, port, "/", routeLimitMs);
      if (status !== 200) throw new Error(`port ${port} of ${hostname} answers ${status}`);
    };
    await Promise.all(slaves.map((slave) => soon(routeLimitMs, () => ask(slave))));
    return `port ${port} answers on ${slaves.length === 1 ? "the slave" : `all ${slaves.length} slaves`}`;
  }

  async keepData(): Promise<string> {
    const volumes = ["block", ...(this.hasSharedVolume ? ["shared"] : [])];
    const first = this.task;
    await this.cluster.marathon.restartApp(`/${testName}`);
    const host = await this.awaitApp();
    for (const volume of volumes) {
      const found = await soon(routeLimitMs, () => this.page(firstTaskPath(volume)));
      if (found !== first || this.task === first) throw new Error(`the ${volume} volume has lost what was written`);
    }
    return `a new task on ${host} reads what the first one wrote: ${volumes.join(" and ")} volume`;
  }

  async runJob(): Promise<string> {
    const job = { name: testName, command: "true", schedule: "R1/2099-01-01T00:00:00Z/P1D", cpus: 0.1, mem: 32 };
    await this.cluster.request("chronos", "/v1/scheduler/iso8601", { method: "POST", body: job });
    await runJob(this.cluster, testName);
    return soon(jobLimitMs, async () => {
      const found = (await allJobs(this.cluster)).find(({ name }) => name === testName);
      if (!found?.lastSuccess) throw new Error(`the job has not succeeded in ${jobLimitMs / 1000} s: ${found?.state}`);
      return "has run";
    });
  }
}
