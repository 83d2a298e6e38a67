import { randomBytes } from "node:crypto";
import type { App } from "@drover/lib/marathon/types";
import { readBuildRecord } from "../../../components/build-record";
import { docker } from "../../cluster/support/engine";
import { ensure, until } from "../../cluster/support/until";
import type { FaultCluster } from "./cluster";

/** The app, its volume, and the label of its containers. */
export const databaseName = "one-writer";

const path = `/v2/apps/${databaseName}`;
const servicePort = 10433;
const dataPath = "/var/lib/postgresql/data";
const recoverySeconds = 420;

/**
 * The server keeps accepting writes for 5 s after it is told to stop, so a successor that starts early overlaps it.
 * A separate listener answers the health check, which can therefore fail while the server runs.
 */
const command = `perl -MIO::Socket::INET -e '$s = IO::Socket::INET->new(LocalPort => 8080, Listen => 9); 1 while $s->accept' &
echo $! >/tmp/health.pid
setsid start-database & server=$!
trap 'sleep 5; kill -INT $server; wait $server; exit' INT TERM
wait $server`;

/** Prints each row's id once its insert is committed, and reconnects forever. */
const inserts = `while true; do
  printf '%s\\n' 'INSERT INTO rows VALUES (gen_random_uuid()) RETURNING id \\watch 0.1' | psql -qAt 2>/dev/null
  sleep 1
done`;

export interface Deployment {
  /** Marathon's default when missing. */
  upgradeStrategy?: { minimumHealthCapacity: number; maximumOverCapacity: number };
  /** The slave that the database must run on. */
  pinnedTo?: string;
}

export interface Placement {
  task: string;
  slave: string;
}

/** PostgreSQL on a block volume, with one client inserting through each slave's proxy. */
export class BusyDatabase {
  private readonly password = randomBytes(12).toString("hex");
  private readonly clients: string[] = [];
  private revision = 0;

  constructor(private readonly cluster: FaultCluster) {}

  /** Deploys a new revision of the app. */
  async deploy({ upgradeStrategy, pinnedTo }: Deployment): Promise<void> {
    // Marathon rejects extra capacity for an external volume, but not for one that Docker parameters name.
    const byParameters = (upgradeStrategy?.maximumOverCapacity ?? 0) > 0;
    const external = { name: databaseName, provider: "dvdi", options: { "dvdi/driver": "rexray" } };
    const volumeParameters = [
      { key: "volume-driver", value: "rexray" },
      { key: "volume", value: `${databaseName}:${dataPath}` },
    ];
    const body = {
      ...{ cmd: command, cpus: 0.5, mem: 256, instances: 1, taskKillGracePeriodSeconds: 60, upgradeStrategy },
      env: { POSTGRES_PASSWORD: this.password, REVISION: String(++this.revision) },
      constraints: pinnedTo ? [["hostname", "CLUSTER", this.cluster.address(pinnedTo)]] : [],
      container: {
        type: "DOCKER",
        docker: {
          image: "postgis:15-3.3",
          network: "BRIDGE",
          portMappings: [
            { containerPort: 5432, hostPort: 0, servicePort },
            { containerPort: 8080, hostPort: 0, servicePort: servicePort + 1 },
          ],
          parameters: [{ key: "label", value: databaseName }, ...(byParameters ? volumeParameters : [])],
        },
        volumes: byParameters ? [] : [{ containerPath: dataPath, mode: "RW", external }],
      },
      unreachableStrategy: { inactiveAfterSeconds: 0, expungeAfterSeconds: 0 },
      healthChecks: [{ protocol: "TCP", portIndex: 1, gracePeriodSeconds: 120, intervalSeconds: 2, timeoutSeconds: 1 }],
    };
    await this.cluster.frontDoor.marathon(`${path}?partialUpdate=false`, { method: "PUT", body, timeoutSeconds: 60 });
  }

  /** Creates the table and starts the clients. They run on the host, so they outlive every slave. */
  async startInserting(): Promise<void> {
    await until("the table", recoverySeconds, () => this.sql("CREATE TABLE IF NOT EXISTS rows (id uuid)"));
    for (const slave of this.cluster.names("slave")) {
      const variables = {
        ...{ PGHOST: this.cluster.address(slave), PGPORT: servicePort, PGUSER: "postgres", PGPASSWORD: this.password },
        PGDATABASE: "postgres",
        PGCONNECT_TIMEOUT: 5,
      };
      const options = Object.entries(variables).map(([name, value]) => `--env=${name}=${value}`);
      const image = readBuildRecord().images.postgis ?? "";
      const id = await docker("run", "--detach", "--network=host", ...options, image, "sh", "-c", inserts);
      this.clients.push(id.trim());
    }
  }

  /** Ids of the rows whose commit a client has seen. */
  async acknowledged(): Promise<string[]> {
    const logs = await Promise.all(this.clients.map((id) => docker("logs", id)));
    return logs.join("\n").match(/^[0-9a-f-]{36}$/gm) ?? [];
  }

  /** Acknowledged rows that the database does not have. */
  async lost(): Promise<string[]> {
    const acknowledged = await this.acknowledged();
    const stored = new Set((await until("the rows", 60, () => this.sql("SELECT id FROM rows"))).split("\n"));
    return acknowledged.filter((id) => !stored.has(id));
  }

  /** Waits until one healthy task runs, no deployment is left and new rows are acknowledged. @param replaced a task that must be gone */
  async recovered(replaced?: string): Promise<Placement> {
    await until("a healthy database", recoverySeconds, async () => {
      const placement = await this.placement();
      ensure(placement.task !== replaced, "the old task still runs");
      return true;
    });
    const before = (await this.acknowledged()).length;
    await until("new rows", recoverySeconds, async () => (await this.acknowledged()).length > before + 10 || undefined);
    return until("a healthy database", recoverySeconds, () => this.placement());
  }

  async killTask(task: string): Promise<void> {
    await this.cluster.frontDoor.marathon(`${path}/tasks/${task}`, { method: "DELETE", timeoutSeconds: 120 });
  }

  async failHealthCheck(slave: string): Promise<void> {
    await this.cluster.on(slave, `docker exec ${container} sh -c 'kill $(cat /tmp/health.pid)'`);
  }

  /** Removes the clients, the app and its volume. */
  async remove(): Promise<void> {
    for (const id of this.clients) await docker("rm", "--force", id);
    await this.cluster.frontDoor.request("marathon", `${path}?force=true`, { method: "DELETE", password: true });
    const slaves = this.cluster.names("slave");
    const exited = `test -z "${container}"; docker ps -aq --filter label=${databaseName} | xargs -r docker rm`;
    for (const slave of slaves) await until("the database to exit", 120, () => this.cluster.on(slave, exited));
    for (const slave of slaves) await this.cluster.on(slave, `docker volume rm --force ${databaseName}`);
  }

  private async placement(): Promise<Placement> {
    const { app } = await this.cluster.frontDoor.marathon<{ app: App }>(path);
    const [task, ...others] = app.tasks ?? [];
    const isSettled = app.tasksHealthy === 1 && others.length === 0 && app.deployments?.length === 0;
    if (task?.state !== "TASK_RUNNING" || !isSettled) throw new Error(JSON.stringify([app.tasks, app.lastTaskFailure]));
    return { task: task.id, slave: this.cluster.hostnameOf(task.host) };
  }

  private async sql(statement: string): Promise<string> {
    const { slave } = await this.placement();
    return this.cluster.on(slave, `docker exec -u postgres ${container} psql -qAtc "${statement}"`);
  }
}

const container = `$(docker ps -q --filter label=${databaseName})`;
