import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { jobDefaults } from "@drover/lib/chronos/job-schema";
import { json } from "@drover/lib/http/reply";
import { Router } from "@drover/lib/http/router";
import type { Command } from "commander";
import { onTestFinished } from "vitest";
import { addJobRoutes } from "../../services/chronos/api/job-routes";
import { errorReply } from "../../services/chronos/api/replies";
import { SimulatedChronos } from "../../services/chronos/test/simulated-chronos";
import { SimulatedMarathon } from "../../services/marathon/test/simulated-marathon";
import { ClusterApi } from "../cluster/api";
import { type CommandResult, runCommand } from "./run-command";

export const secretsKey = "5e".repeat(32);

/**
 * Runs commands against the real Marathon and Chronos APIs, on a simulated Mesos with a fake clock. The test file must
 * mock `@drover/lib/mesos/scheduler`. It either writes `outputs` into a project's state, or routes `withCluster` and
 * `withClusterApi` to `api`.
 */
export class SimulatedCluster {
  readonly folder = mkdtempSync(join(tmpdir(), "drover-commands-"));
  /** Sandbox files by `<task id>/<name>`. */
  readonly sandboxes: Record<string, string> = {};
  api!: ClusterApi;
  /** As in the stack's state. An SSH connection must lead to `api.link`. */
  outputs!: object;
  listVolumes = (): object[] => [{ name: "pgdata", sizeGb: 2, holder: { slave: "slave-001" } }];

  private constructor(
    readonly marathon: SimulatedMarathon,
    readonly chronos: SimulatedChronos,
  ) {}

  /** Stops when the test ends. */
  static async start(ring = secretsKey): Promise<SimulatedCluster> {
    const marathon = await SimulatedMarathon.start({
      MARATHON_ENABLE_FEATURES: "external_volumes,task_killing,secrets",
      MARATHON_SECRETS_KEY: ring,
    });
    const cluster = new SimulatedCluster(marathon, await SimulatedChronos.start());
    const router = cluster.routes(ring);
    const server = createServer((request, response) => void router.handle(request, response)).listen(0, "127.0.0.1");
    await once(server, "listening");
    const { port } = server.address() as AddressInfo;
    const url = `http://127.0.0.1:${port}`;
    // The fake clock must not time requests out.
    const api = new ClusterApi("test", { frontDoor: url, mesos: url, chronos: url }, { urls: [marathon.url] }, 2 ** 30);
    cluster.api = Object.assign(api, {
      link: { dial: async () => connect(port, "127.0.0.1") },
      outputs: { machines: [] },
      machineName: () => "slave-000",
      getPublic: async () => ({ status: 200, body: "" }),
    });
    cluster.outputs = {
      endpoints: { ...api.endpoints, marathon: marathon.url },
      frontDoorAddress: "127.0.0.1",
      credentials: { username: "admin", password: "secret" },
      machines: [{ hostname: "ops100", role: "core", address: "127.0.0.1", instance: "0" }],
      ssh: { user: "drover", privateKey: "unused" },
    };
    onTestFinished(async () => {
      await marathon.close();
      server.close().closeAllConnections();
      rmSync(cluster.folder, { recursive: true });
    });
    return cluster;
  }

  /** Chronos, and what commands read from the Mesos master, an agent, a volume driver and the console. */
  private routes(secretsKey: string): Router {
    const router = new Router({ onError: errorReply, onUnexpectedError: () => {} });
    const { leader } = this.chronos;
    const options = { leaderOf: () => leader, defaults: jobDefaults, secretsKey, historyLimit: 5 };
    addJobRoutes(router, "/v1/scheduler", false, options);
    const snapshots = [{ name: "monday", volume: "pgdata", sizeGb: 2 }];
    const volumes = () => json({ volumes: this.listVolumes(), snapshots });
    const agents = [{ agent_info: { id: { value: "agent" }, hostname: "10.0.0.20" }, active: true }];
    return router
      .on("GET", "/v1/scheduler/leader", () => json({ leader: "10.0.0.10:4400" }))
      .on("DELETE", "/v1/scheduler/task/kill/:name", async ({ params: { name = "" } }) => {
        await this.chronos.actions.killTasks(name);
        return json({});
      })
      .on("GET", "/api/volumes", volumes)
      .on("GET", "/volumes", volumes)
      .on("GET", "/metrics/snapshot", () => json({ "master/elected": 1, "registrar/log/recovered": 1 }))
      .on("GET", "/state-summary", () =>
        json({ slaves: [{ id: "agent", hostname: "10.0.0.20" }], frameworks: [{ id: "c", name: "chronos" }] }),
      )
      .on("POST", "/api/v1", async ({ request }) => {
        const call = JSON.parse(await text(request));
        if (call.type === "GET_AGENTS") return json({ get_agents: { agents } });
        const { path = "", offset, length } = call.read_file ?? {};
        const [, taskId, name] = /executors\/(.+)\/runs\/latest\/(.*std(?:out|err))$/.exec(path) ?? [];
        if (name === undefined) return json({}, 404);
        const bytes = Buffer.from(this.sandboxes[`${taskId}/${name}`] ?? "");
        return json({ read_file: { size: bytes.length, data: bytes.toString("base64", offset, offset + length) } });
      });
  }

  /** Writes a file. @returns its path */
  file(content: unknown, name = "app.json"): string {
    writeFileSync(join(this.folder, name), typeof content === "string" ? content : JSON.stringify(content, null, 2));
    return join(this.folder, name);
  }

  async run(add: (drover: Command) => void, ...args: string[]): Promise<CommandResult> {
    const result = await runCommand(add, ...args);
    return { ...result, stderr: result.stderr.replaceAll(`${this.folder}/`, "").replace(/^\[ *[-\d.]+s\] /gm, "") };
  }
}
