import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Keyring, keyringFile } from "@drover/lib/remote/keyring";
import { shellCommand } from "@drover/lib/ssh/shell";
import { stringify } from "yaml";
import { configFile, outputs } from "../../../cli/pulumi/stack";
import type { Outputs } from "../../../cli/pulumi/state";
import { run, succeeded } from "../../cluster/support/cli";
import { onMachine } from "../../cluster/support/machine";
import { type HttpRequest, PublicEndpoint } from "../../cluster/support/public-endpoint";
import { ensure } from "../../cluster/support/until";

export const stack = "selftest-monitored";

const repository = join(tmpdir(), "drover-monitored-backups");

const drover = (...words: string[]) => succeeded(run("./drover", words, { timeoutSeconds: 1800 }));

/** Prints the response to GET of the first argument, with the second as `user:password`. */
const get = `
import base64, sys, urllib.request as r
login = {"Authorization": "Basic " + base64.b64encode(sys.argv[2].encode()).decode()} if sys.argv[2] else {}
sys.stdout.buffer.write(r.urlopen(r.Request(sys.argv[1], headers=login), timeout=60).read())
`;

export interface Sample {
  metric: Record<string, string>;
  value: [number, string];
}

/** Three core machines and two slaves with internal authentication, and with every service that has metrics. */
export class MonitoredCluster {
  readonly endpoint: PublicEndpoint;

  private constructor(readonly outputs: Outputs) {
    this.endpoint = new PublicEndpoint(outputs);
  }

  /** Creates or updates the cluster. */
  static async up(more: { monitoring: boolean; alerts?: object }): Promise<MonitoredCluster> {
    mkdirSync(repository, { recursive: true });
    const settings = {
      cloud: "docker",
      internalAuth: true,
      slaves: 2,
      domain: `${stack}.drover.localhost`,
      network: { subnet: "10.66.0.0/24" },
      frontDoor: { httpPort: 8066, httpsPort: 8466 },
      readyTimeoutSeconds: 900,
      limits: { zookeeper: { memoryMb: 512 } },
      appRegistry: false,
      blockVolumes: { filler: { sizeGb: 1 } },
      backup: { repository, password: "throwaway backup password", schedule: "0 0 29 2 *" },
      ...more,
    };
    const entries = Object.entries(settings).map(([key, value]) => [
      `drover:${key}`,
      typeof value === "object" ? value : String(value),
    ]);
    writeFileSync(configFile(stack), stringify({ config: Object.fromEntries(entries) }));
    await drover("up", stack);
    return new MonitoredCluster(await outputs(stack));
  }

  static async down(): Promise<void> {
    if (existsSync(configFile(stack))) await drover("down", stack, "--yes");
    rmSync(configFile(stack), { force: true });
    rmSync(repository, { recursive: true, force: true });
  }

  on(hostname: string, command: string): Promise<string> {
    return onMachine(stack, this.outputs, hostname, command, { timeoutSeconds: 120 });
  }

  /** A request to `<service>.<domain>` as the admin. @returns the body */
  async text(service: string, path: string, request: HttpRequest = {}): Promise<string> {
    const response = await this.endpoint.request(service, path, { ...request, password: true, timeoutSeconds: 60 });
    ensure(response.status < 300, `${service} ${path} returned ${response.status}: ${response.body}`);
    return response.body;
  }

  async json<T>(service: string, path: string): Promise<T> {
    return JSON.parse(await this.text(service, path)) as T;
  }

  async query(expression: string): Promise<Sample[]> {
    const path = `/api/v1/query?query=${encodeURIComponent(expression)}`;
    return (await this.json<{ data: { result: Sample[] } }>("prometheus", path)).data.result;
  }

  /** Fetches an internal URL from a core machine. */
  async fetchInside(url: string, role?: "core" | "visitor"): Promise<string> {
    const { core, visitor } = JSON.parse(await this.on("ops100", `sudo cat ${keyringFile}`)) as Keyring;
    const login = role && { core: core[0], visitor }[role];
    return this.on("ops100", shellCommand(["python3", "-c", get, url, login ? `${login.user}:${login.password}` : ""]));
  }
}
