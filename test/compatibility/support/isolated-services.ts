import { randomUUID } from "node:crypto";
import { chronosPort, marathonPort, zooKeeperPort } from "@drover/lib/ports";
import { docker } from "@drover/lib/test/image";
import { waitFor } from "@drover/lib/test/wait";
import { ZookeeperClient } from "@drover/lib/zookeeper/client";
import { buildImages } from "../../../cli/images/build";
import { catalogue } from "../../../cli/images/catalogue";
import type { Get } from "../../upgrade/support/snapshot";
import { type SavedTree, writeTree } from "./zookeeper-trees";

const startTimeoutMs = 120_000;

/**
 * This working tree's ZooKeeper, Marathon and Chronos, without Mesos. Their network has no route out, because Marathon
 * sends health checks to the addresses of the tasks that it finds in recorded data.
 */
export class IsolatedServices {
  private readonly network = `drover-test-${randomUUID().slice(0, 8)}`;
  private readonly containers: string[] = [];
  private images: Record<string, string> = {};
  private zookeeper = "";

  async start(): Promise<void> {
    const specs = catalogue.filter(({ name }) => ["zookeeper", "marathon", "chronos"].includes(name));
    this.images = await buildImages(specs, () => {});
    await docker("network", "create", "--internal", "--label", "drover.test=compatibility", this.network);
    const address = await this.run("zookeeper", { ZOO_ADMINSERVER_ENABLED: "false", ZK_SERVER_HEAP: "128" });
    this.zookeeper = `${address}:${zooKeeperPort}`;
  }

  /** Stores the trees in ZooKeeper, then starts Marathon and Chronos on them. @returns their APIs, once both lead */
  async open(trees: readonly SavedTree[], secretsKey: string): Promise<{ marathon: Get; scheduler: Get }> {
    const earlier = this.containers.splice(1);
    if (earlier.length > 0) await docker("rm", "--force", ...earlier);
    const connect = () => ZookeeperClient.connect({ servers: [this.zookeeper], sessionTimeoutMs: 20_000 });
    const client = await waitFor("ZooKeeper", connect, startTimeoutMs, 200);
    try {
      for (const { path, nodes } of trees) await writeTree(client, path, nodes);
    } finally {
      await client.close();
    }

    const master = `zk://${this.zookeeper}/mesos`;
    const [marathonAddress, chronosAddress] = await Promise.all([
      this.run("marathon", {
        MARATHON_MASTER: master,
        MARATHON_ZK: `zk://${this.zookeeper}/marathon`,
        MARATHON_HTTP_PORT: String(marathonPort),
        MARATHON_ENABLE_FEATURES: "task_killing,external_volumes,secrets",
        MARATHON_SECRETS_KEY: secretsKey,
      }),
      this.run("chronos", {
        CHRONOS_MASTER: master,
        CHRONOS_ZK_HOSTS: this.zookeeper,
        CHRONOS_SECRETS_KEY: secretsKey,
        PORT0: String(chronosPort),
      }),
    ]);
    const marathon = api(`http://${marathonAddress}:${marathonPort}`);
    const scheduler = api(`http://${chronosAddress}:${chronosPort}/v1/scheduler/`);
    const bothLead = () => Promise.all([marathon("/v2/apps"), scheduler("jobs")]);
    await waitFor("Marathon and Chronos to lead", bothLead, startTimeoutMs, 200).catch(async (error: Error) => {
      const logs = await Promise.all(this.containers.slice(1).map((id) => docker("logs", "--tail", "10", id)));
      throw new Error(`${error.message}\n${logs.join("\n")}`, { cause: error.cause });
    });
    return { marathon, scheduler };
  }

  /** @returns the container's address */
  private async run(image: string, variables: Readonly<Record<string, string>>): Promise<string> {
    const id = await docker(
      ...["create", "--label", "drover.test=compatibility", "--network", this.network],
      ...Object.entries(variables).flatMap(([name, value]) => ["--env", `${name}=${value}`]),
      this.images[image] ?? image,
    );
    this.containers.push(id);
    await docker("start", id);
    return docker("inspect", "--format", "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}", id);
  }

  async remove(): Promise<void> {
    if (this.containers.length > 0) await docker("rm", "--force", "--volumes", ...this.containers);
    await docker("network", "rm", this.network);
  }
}

function api(base: string): Get {
  return async <T>(path: string) => {
    const response = await fetch(base + path, { signal: AbortSignal.timeout(20_000) });
    if (!response.ok) throw new Error(`${base}${path} answered ${response.status}: ${await response.text()}`);
    return (await response.json()) as T;
  };
}
