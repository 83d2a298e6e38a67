import { once } from "node:events";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { json } from "@drover/lib/http/reply";
import { Router } from "@drover/lib/http/router";
import type { InstanceVolumes } from "@drover/lib/marathon/types";
import { projectRoot } from "@drover/lib/roots";
import { SshConnection } from "@drover/lib/ssh/connection";
import { expect, onTestFinished, vi } from "vitest";
import { stringify } from "yaml";
import { newSalt } from "../../stacks/state-key";
import { pulumiContext } from "../config/decrypt";
import { environmentIn } from "../config/environment";
import { localBackendUrl } from "../pulumi/backend";
import type { PendingOperation, StateResource } from "../pulumi/state";
import { anApp, aQueueEntry } from "./app";

export interface MockAgent {
  address: string;
  isDeactivated?: boolean;
  freeCpus: number;
  tasks: { name: string; framework: "marathon" | "chronos" }[];
  /** The persistence id of a volume of the app /db. */
  volume?: string;
}

/**
 * A project with the environment `ci`, for tests of whole commands. Its file and its state are real. Its cluster is one
 * HTTP server, which every SSH tunnel leads to. The test file must mock `projectRoot` with a temporary folder.
 */
export class MockProject {
  agents: MockAgent[] = [];
  /** Whether Marathon has an instance that waits for CPUs. */
  isOverloaded = false;
  /** Called whenever Marathon is asked to move its tasks off an agent. */
  onLeaving = (agent: MockAgent): void => void agent.tasks.splice(0);
  /** Runs a command over SSH. */
  exec = (_command: string): string => "";

  private constructor(private readonly port: number) {}

  /** Stops when the test ends. */
  static async start(): Promise<MockProject> {
    vi.stubEnv("PULUMI_CONFIG_PASSPHRASE", "of this test");
    vi.stubEnv("PULUMI_BACKEND_URL", localBackendUrl);
    write("Pulumi.yaml", "name: drover\n");
    write(".drover/bin/pulumi", "");
    write(".drover/backend/.pulumi/meta.yaml", "version: 1\n");

    const server = createServer().listen(0, "127.0.0.1");
    await once(server, "listening");
    const project = new MockProject((server.address() as AddressInfo).port);
    const router = project.routes();
    server.on("request", (request, response) => void router.handle(request, response));
    vi.spyOn(SshConnection, "connect").mockResolvedValue({
      exec: async (command: string) => project.exec(command),
      dial: async () => connect(project.port, "127.0.0.1"),
      onClose() {},
      close() {},
    } as unknown as SshConnection);
    onTestFinished(() => {
      server.close().closeAllConnections();
      rmSync(projectRoot, { recursive: true });
    });
    return project;
  }

  /** Writes the environment file. @param settings by their keys without `drover:` */
  writeFile(settings: object): void {
    write("stacks/Pulumi.ci.yaml", fileWith(settings));
  }

  /** Writes the state of a cluster with this many slaves. */
  writeState(slaves: number, resources: StateResource[] = [], pending_operations: PendingOperation[] = []): void {
    const url = `http://127.0.0.1:${this.port}`;
    const outputs = {
      slaves,
      machines: machinesOf(slaves).map((machine) => ({ ...machine, instance: "old" })),
      endpoints: { frontDoor: url, mesos: url, marathon: url, chronos: url },
      frontDoorAddress: "127.0.0.1",
      credentials: { username: "admin", password: "secret" },
      ssh: { user: "drover", privateKey: "unused" },
    };
    const stack = { urn: "::drover-ci", type: "pulumi:pulumi:Stack", outputs };
    const secrets_providers = { type: "passphrase", state: { salt: newSalt(pulumiContext()) } };
    const latest = { secrets_providers, resources: [stack, ...resources], pending_operations };
    write(".drover/backend/.pulumi/stacks/drover/ci.json", JSON.stringify({ version: 3, checkpoint: { latest } }));
  }

  /** Gives the cluster this many idle agents. */
  startAgents(slaves: number): void {
    this.agents = machinesOf(slaves)
      .filter(({ role }) => role === "slave")
      .map(({ address }) => ({ address, freeCpus: 2, tasks: [] }));
  }

  /** What commands read from the Mesos master, the agents and Marathon. An agent's id is its address. */
  private routes(): Router {
    const agentAt = (address = "") => this.agents.find((agent) => agent.address === address) as MockAgent;
    const summary = { active: true, resources: { cpus: 2, mem: 1024 }, used_resources: { cpus: 0, mem: 0 } };
    const shortage = { rejectSummaryLastOffers: [{ reason: "InsufficientCpus", declined: 1 }] };
    const waiting = { ...aQueueEntry([]), processedOffersSummary: shortage };
    return new Router({ onUnexpectedError: (error) => expect.unreachable(String(error)) })
      .on("GET", "/metrics/snapshot", () => json({ "master/elected": 1, "registrar/log/recovered": 1 }))
      .on("GET", "/state-summary", () => json({ slaves: this.agents.map(() => summary) }))
      .on("POST", "/api/v1", async ({ request }) => {
        const { type, ...call } = JSON.parse(await text(request));
        if (type === "GET_AGENTS") return json({ get_agents: { agents: this.agents.map(entryOf) } });
        if (type === "GET_TASKS") {
          const launched_tasks = agentAt(request.headers.host?.split(":")[0]).tasks.map(({ name, framework }) => ({
            name,
            task_id: { value: name },
            framework_id: { value: framework },
          }));
          return json({ get_tasks: { launched_tasks } });
        }
        agentAt(call[type.toLowerCase()].agent_id.value).isDeactivated = type === "DEACTIVATE_AGENT";
        return json({});
      })
      .on("GET", "/v2/info", () => json({ frameworkId: "marathon" }))
      .on("GET", "/v2/queue", () => json({ queue: this.isOverloaded ? [waiting] : [] }))
      .on("GET", "/v2/apps", () => json({ apps: [anApp({ id: "/db", container: undefined, portDefinitions: [] })] }))
      .on("GET", "/v2/pods/:status", () => json([]))
      .on("GET", "/v2/persistent-volumes", () => json({ volumes: this.agents.flatMap(volumesOf) }))
      .on("PUT", "/v2/leaving-agents/:id", ({ params }) => {
        this.onLeaving(agentAt(params.id));
        return json({ apps: [] });
      });
  }
}

function write(path: string, content: string): void {
  mkdirSync(dirname(join(projectRoot, path)), { recursive: true });
  writeFileSync(join(projectRoot, path), content);
}

function fileWith(settings: object): string {
  const entries = Object.entries({ cloud: "docker", ...settings }).map(([key, value]) => [`drover:${key}`, value]);
  return stringify({ config: Object.fromEntries(entries) });
}

function machinesOf(slaves: number) {
  const environment = environmentIn("ci", fileWith({ slaves }));
  return [...environment.core, ...environment.slaves];
}

function entryOf({ address, isDeactivated = false, freeCpus, volume }: MockAgent) {
  const scalar = (name: string, value: number) => ({ name, type: "SCALAR", role: "*", scalar: { value } });
  const disks = volume ? [{ ...scalar("disk", 10), disk: { persistence: { id: volume } } }] : [];
  return {
    agent_info: { id: { value: address }, hostname: address, attributes: [] },
    active: !isDeactivated,
    deactivated: isDeactivated,
    total_resources: [scalar("cpus", freeCpus), scalar("mem", 1024), ...disks],
  };
}

function volumesOf({ address, volume }: MockAgent): InstanceVolumes[] {
  if (!volume) return [];
  const location = { agentId: address, host: address, attributes: [] };
  return [{ ...location, instanceId: "db.1", appId: "/db", role: "*", persistenceIds: [volume], status: "in-use" }];
}
