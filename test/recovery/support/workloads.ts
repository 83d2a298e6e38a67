import { randomUUID } from "node:crypto";
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { mesosPrograms } from "@drover/lib/test/mesos-programs";
import { packageRoot } from "../../../cli/host/paths";
import { ensure, until } from "../../cluster/support/until";
import { databasePort, pagePort, pages } from "../../faults/support/ledger";
import type { DrillCluster } from "./drill-cluster";

export const secret = "throwaway-database-password";
export const imageName = "drill-image";
export const page = { path: "/mnt/gv0/site/index.html", text: "saved page" };

const small = { cpus: 0.1, mem: 64 };
const healthChecks = [
  { protocol: "HTTP", path: "/", gracePeriodSeconds: 300, intervalSeconds: 2, maxConsecutiveFailures: 0 },
];

/** An app whose image exists only in the cluster's registry. */
async function pushedApp(cluster: DrillCluster, scratch: string): Promise<object> {
  const folder = join(scratch, imageName);
  mkdirSync(folder);
  copyFileSync(join(await mesosPrograms(), "libexec/pod-network.tar"), join(folder, "program.tar"));
  writeFileSync(
    join(folder, "Dockerfile"),
    `FROM scratch\nADD program.tar /\nLABEL id=${randomUUID()}\nENTRYPOINT ["/hold"]\n`,
  );
  const image = await cluster.drover("push", folder);
  return { id: "pushed", ...small, portDefinitions: [], container: { type: "DOCKER", docker: { image } } };
}

/** Deploys PostgreSQL, an app that writes to it with a secret, a pushed image, a site on the shared volume, and jobs. */
export async function deployWorkloads(cluster: DrillCluster, scratch: string): Promise<void> {
  const post = <T>(path: string, body: object) =>
    cluster.frontDoor.marathon<T>(path, { method: "POST", body, timeoutSeconds: 60 });
  const { source } = await post<{ source: string }>("/v2/secrets", { value: secret });
  const database = JSON.parse(readFileSync(join(packageRoot, "apps", "postgis", "app.json"), "utf8"));
  database.healthChecks[0].maxConsecutiveFailures = 0;
  await post("/v2/apps", { ...database, env: { POSTGRES_PASSWORD: source } });
  await post("/v2/apps", {
    id: "ledger",
    ...small,
    cmd: 'export PGHOST=$HOST; exec perl -e "$PAGES"',
    env: { PAGES: pages, PGPORT: `${databasePort}`, PGUSER: "postgres", PGPASSWORD: source, PGCONNECT_TIMEOUT: "3" },
    container: {
      type: "DOCKER",
      docker: {
        image: "postgis:15-3.3",
        network: "BRIDGE",
        portMappings: [{ containerPort: 80, hostPort: 0, servicePort: pagePort }],
      },
    },
    healthChecks,
  });
  await cluster.onSlave(`mkdir -p /mnt/gv0/site && printf '${page.text}' > ${page.path}`);
  await post("/v2/apps", {
    id: "site",
    ...small,
    container: {
      type: "DOCKER",
      docker: { image: "nginx:latest", network: "BRIDGE", portMappings: [{ containerPort: 80, hostPort: 0 }] },
      volumes: [{ containerPath: "/usr/share/nginx/html", hostPath: "/mnt/gv0/site", mode: "RO" }],
    },
    healthChecks,
  });
  await post("/v2/apps", await pushedApp(cluster, scratch));

  const job = { cpus: 0.1, mem: 32, disk: 1 };
  await cluster.chronos("POST", "iso8601", {
    ...job,
    name: "nightly",
    command: "true",
    schedule: "R/2100-01-01T00:00:00Z/P1D",
  });
  await cluster.chronos("POST", "iso8601", { ...job, name: "once", command: "true", schedule: "R1//P1D" });
  await until("the one-time job", 300, async () => {
    const found = await cluster.chronos<{ successCount: number }>("GET", "job/once");
    ensure(found.successCount === 1, found);
    return true;
  });
  await cluster.waitForApps();
  await writeRow(cluster, "first", "CREATE TABLE IF NOT EXISTS rows (id text)");
}

/**
 * Inserts a row through the ledger app, which needs its secret for that.
 * @param preparation is repeated too, because PostgreSQL restarts once while it initializes
 */
export async function writeRow(cluster: DrillCluster, id: string, preparation?: string): Promise<void> {
  await until(`the row ${id} to be accepted`, 600, async () => {
    if (preparation) await cluster.sql(preparation);
    const { status } = await cluster.frontDoor.request("ledger", `/rows/${id}`);
    ensure(status === 200, `status ${status}`);
    return true;
  });
}
