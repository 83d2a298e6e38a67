import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { App } from "@drover/lib/marathon/types";
import { retry } from "@drover/lib/poll";
import { root } from "../../../cli/host/paths";
import type { Outputs } from "../../../cli/pulumi/state";
import { ensure, until } from "../../cluster/support/until";
import type { FaultCluster } from "./cluster";

/** Service ports on the slaves' proxies. */
export const [databasePort, pagePort] = [10432, 10081];

/** GET / returns 200. GET /rows/<id> and /runs/<id> insert the id into the database, and return 200 once it is committed. */
export const pages = `
use strict; use IO::Socket::INET;
$SIG{TERM} = sub { exit 0 }; $SIG{CHLD} = "IGNORE";
my $server = IO::Socket::INET->new(LocalPort => 80, Listen => 128, ReuseAddr => 1) or die $!;
while (1) {
  my $client = $server->accept or next;
  if (fork) { close $client; next }
  $SIG{CHLD} = "DEFAULT";
  my $request = <$client> // ""; while (defined(my $line = <$client>)) { last if $line =~ /^\\s*$/ }
  my $ok = $request !~ m{^GET /(rows|runs)/([\\w.:-]+) } || system("psql", "-qc", "INSERT INTO $1 VALUES ('$2')") == 0;
  print $client "HTTP/1.0 ", $ok ? "200 OK" : "503 Database unavailable", "\\r\\ncontent-length: 0\\r\\nconnection: close\\r\\n\\r\\n";
  exit 0;
}`;

export const job = `bash -c 'exec 3<>/dev/tcp/$HOST/${pagePort}; printf "GET /runs/$CHRONOS_JOB_RUN_TIME.$CHRONOS_JOB_RUN_ATTEMPT HTTP/1.0\\r\\n\\r\\n" >&3; head -n 1 <&3 | grep -q " 200"'`;

const watchedMs = 30_000;

/** A routed app with two instances, its database, and a job that writes to it every few seconds. */
export class Ledger {
  static readonly app = "ledger";

  private constructor(private readonly cluster: FaultCluster) {}

  /** Creates the ledger unless an earlier test file has. */
  static async open(cluster: FaultCluster): Promise<Ledger> {
    const ledger = new Ledger(cluster);
    const { status } = await cluster.frontDoor.request("marathon", `/v2/apps/${Ledger.app}`, { password: true });
    if (status === 404) await ledger.create();
    return ledger;
  }

  private async create(): Promise<void> {
    const { frontDoor } = this.cluster;
    const password = randomBytes(12).toString("hex");
    const database = JSON.parse(readFileSync(join(root, "apps", "postgis", "app.json"), "utf8")) as object;
    await frontDoor.marathon("/v2/apps/postgis", {
      method: "PUT",
      body: { ...database, env: { POSTGRES_PASSWORD: password } },
    });
    await until("the database", 180, async () => (await this.sql("SELECT 1")) || undefined);
    await this.sql("CREATE TABLE rows (id text); CREATE TABLE runs (id text)");
    await frontDoor.marathon(`/v2/apps/${Ledger.app}`, {
      method: "PUT",
      body: {
        cmd: 'export PGHOST=$HOST; exec perl -e "$PAGES"',
        env: {
          ...{ PAGES: pages, PGPORT: String(databasePort), PGUSER: "postgres", PGPASSWORD: password },
          PGCONNECT_TIMEOUT: "3",
        },
        ...{ cpus: 0.1, mem: 64, instances: 2 },
        container: {
          type: "DOCKER",
          docker: {
            ...{ image: "postgis:15-3.3", network: "BRIDGE" },
            portMappings: [{ containerPort: 80, hostPort: 0, servicePort: pagePort }],
          },
        },
        healthChecks: [{ protocol: "HTTP", path: "/", gracePeriodSeconds: 20, intervalSeconds: 2 }],
      },
    });
    await until("a row written through the load balancer", 90, async () => {
      const { status } = await frontDoor.request(Ledger.app, "/rows/first");
      ensure(status === 200, `status ${status}`);
      return true;
    });
    const schedule = { name: "ledger", schedule: "R//PT5S", command: job, cpus: 0.05, mem: 32, disk: 1 };
    await frontDoor.request("chronos", "/v1/scheduler/iso8601", { method: "POST", body: schedule, password: true });
  }

  /** Spreads the instances over two slaves. After a fault, both may be on the surviving one. */
  async spread(): Promise<void> {
    const { frontDoor } = this.cluster;
    const path = `/v2/apps/${Ledger.app}`;
    await until("healthy instances on two slaves", 120, async () => {
      const { app } = await frontDoor.marathon<{ app: App }>(path);
      const [one, other, ...more] = app.tasks ?? [];
      ensure(app.tasksHealthy === 2 && more.length === 0, `${app.tasksHealthy} are healthy`);
      if (one?.host !== other?.host) return true;
      await frontDoor.marathon(`${path}/tasks/${one?.id}`, { method: "DELETE" });
      return undefined;
    });
  }

  /** Queries the database directly, on whichever slave it runs. */
  async sql(statement: string): Promise<string> {
    const { tasks } = await this.cluster.frontDoor.marathon<{ tasks: { host: string; state: string }[] }>(
      "/v2/apps/postgis/tasks",
    );
    const host = tasks.find(({ state }) => state === "TASK_RUNNING")?.host;
    if (!host) throw new Error("the database is not running");
    const script = `for c in $(docker ps -q --filter ancestor=postgis:15-3.3); do
docker exec -u postgres $c psql -qAtc "${statement}" 2>/dev/null && exit 0; done; exit 1`;
    return (await this.cluster.on(this.cluster.hostnameOf(host), script)).trim();
  }

  /** The containers of the app and its database, according to the slaves' Docker engines rather than Mesos. */
  async containers({ machines }: Outputs): Promise<string[]> {
    const slaves = machines.filter(({ role }) => role === "slave");
    const lists = slaves.map(({ hostname }) => this.cluster.on(hostname, "docker ps -q -f ancestor=postgis:15-3.3"));
    return (await Promise.all(lists)).flatMap((list) => list.split("\n").filter(Boolean));
  }

  /** Why the last task of the app and of its database ended, for failure messages. */
  async lastFailures(): Promise<string> {
    const { apps } = await this.cluster.frontDoor.marathon<{ apps: App[] }>("/v2/apps?embed=apps.lastTaskFailure");
    return JSON.stringify(apps.flatMap(({ lastTaskFailure }) => lastTaskFailure ?? []));
  }

  /** Checks that the job keeps running. @returns the longest interval between its runs, in seconds */
  async watchJob(): Promise<number> {
    const sinceMs = Date.now();
    const runTimes = async () => {
      const times = (await this.ids("runs")).map((id) => Number.parseInt(id, 10)).filter((ms) => ms > sinceMs);
      ensure(
        times.some((ms) => ms > sinceMs + watchedMs),
        "the job has stopped running",
      );
      return times.sort((a, b) => a - b);
    };
    const times = await retry(runTimes, { timeoutMs: watchedMs + 90_000, intervalMs: 5_000 });
    return Math.max(...times.map((ms, i) => ms - (times[i - 1] ?? sinceMs))) / 1000;
  }

  /** The ids in a table. */
  async ids(table: "rows" | "runs"): Promise<string[]> {
    return (await this.sql(`SELECT id FROM ${table}`)).split("\n");
  }
}
