import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { Agent } from "node:https";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { registryPushLogin } from "@drover/lib/access";
import { mesosPrograms } from "@drover/lib/test/mesos-programs";
import { pack } from "tar-stream";
import { imageOf, RegistryClient } from "../../../services/registry/test/registry-client";
import { ensure, until } from "../../cluster/support/until";
import type { YearCluster } from "./year-cluster";

/** Releases go to these apps in turn. Marathon keeps 50 versions of each, which half a year must exceed. */
export const apps = ["/web-0", "/web-1", "/web-2"];

export const jobs = Array.from({ length: 50 }, (_, index) => `job-${index}`);

/** What each release adds. It cannot be compressed. */
export const releaseBytes = 256 * 1024;

export const inRegistry = (name: string) => `docker.marathon.mesos:5000/${name}`;

const slowly = { timeoutSeconds: 120 };

/** Releases images and runs jobs through the load balancer. */
export class Workload {
  readonly registry: RegistryClient;
  /** The digests of `web`, in order of their pushes. */
  readonly releases: string[] = [];
  private base: Promise<Buffer> | undefined;

  constructor(private readonly cluster: YearCluster) {
    const { endpoint, outputs } = cluster;
    const { username, password } = registryPushLogin(outputs.credentials);
    const host = endpoint.host("docker");
    this.registry = new RegistryClient(`https://${outputs.frontDoorAddress}:${endpoint.httpsPort}`, {
      auth: `${username}:${password}`,
      headers: { host: `${host}:${endpoint.httpsPort}` },
      servername: host,
      ca: outputs.caCertificate,
      agent: new Agent(),
    });
  }

  /** Pushes a new image whose program only sleeps. @returns its digest */
  async push(repository: string, tag: string): Promise<string> {
    this.base ??= mesosPrograms().then((folder) => readFileSync(join(folder, "libexec/pod-network.tar")));
    const layer = pack();
    layer.entry({ name: "release", mode: 0o644 }, randomBytes(releaseBytes));
    layer.finalize();
    return this.registry.push(repository, tag, imageOf([await this.base, await buffer(layer)]));
  }

  /** Sends a change to Marathon, and waits until it is deployed. */
  async deploy(path: string, body: object, method = "PUT"): Promise<void> {
    const { endpoint } = this.cluster;
    await endpoint.marathon(path, { method, body, ...slowly });
    const id = path.replace(/^\/v2\/\w+/, "");
    await until(`the deployment of ${id}`, 300, async () => {
      const running = await endpoint.marathon<{ affectedApps: string[]; affectedPods: string[] }[]>("/v2/deployments");
      return (
        running.every(({ affectedApps, affectedPods }) => ![...affectedApps, ...affectedPods].includes(id)) || undefined
      );
    });
  }

  /** Pushes and deploys releases until there are `total`. */
  async releaseUntil(total: number): Promise<void> {
    const first = this.releases.length;
    const release = async (app: string, offset: number) => {
      for (let number = first + offset; number < total; number += apps.length) {
        this.releases[number] = await this.push("web", "latest");
        await this.deploy(`/v2/apps${app}`, {
          cpus: 0.1,
          mem: 32,
          taskKillGracePeriodSeconds: 1,
          container: { type: "DOCKER", docker: { image: inRegistry(`web@${this.releases[number]}`) } },
        });
      }
    };
    await Promise.all(apps.map(release));
  }

  async chronos<T>(method: string, path: string, body?: object): Promise<T> {
    const request = { method, body, password: true, ...slowly };
    const answer = await this.cluster.endpoint.request("chronos", `/v1/scheduler/${path}`, request);
    ensure(answer.status < 400, answer);
    return (answer.body === "" ? undefined : JSON.parse(answer.body)) as T;
  }

  /** Adds a job that runs only on request. */
  addJob(name: string, more: object): Promise<void> {
    return this.chronos("POST", "iso8601", {
      name,
      schedule: "R/2100-01-01T00:00:00Z/P1D",
      cpus: 0.01,
      mem: 32,
      disk: 1,
      ...more,
    });
  }

  /** Runs all jobs at once, until they have succeeded `total` times between them. */
  async runJobsUntil(total: number): Promise<void> {
    const counts = async () => {
      const all = await this.chronos<{ name: string; successCount: number }[]>("GET", "jobs");
      return all.filter(({ name }) => jobs.includes(name)).map(({ successCount }) => successCount);
    };
    for (let round = Math.min(...(await counts())) + 1; round <= total / jobs.length; round++) {
      for (const name of jobs) await this.chronos("PUT", `job/${name}`);
      await until(`round ${round} of the jobs`, 300, async () => Math.min(...(await counts())) >= round || undefined);
    }
  }
}
