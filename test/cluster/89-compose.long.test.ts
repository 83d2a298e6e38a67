import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type CommandResult, run, succeeded } from "./support/cli";
import { docker } from "./support/engine";
import { LocalCluster, type Task } from "./support/local";
import { resetCluster } from "./support/shared-cluster";
import { ensure, until } from "./support/until";

const folder = mkdtempSync(join(tmpdir(), "drover-compose-"));
const [store, other] = ["compose-store", "compose-other"];
const password = `it's "$ecret"`;

/** The worker copies a table to a volume that the web app serves. It exits if it starts before the migration is done. */
const storeFile = `
name: compose_store
x-client: &client
  image: postgis:15-3.3
  environment: { PGHOST: db, PGUSER: postgres }
  secrets: [db-password]
  deploy: { resources: { reservations: { cpus: "0.01", memory: 32M } } }
services:
  web:
    build: web
    user: nobody
    ports: ["8080:3000"]
    volumes: [pages:/pages, ./serve.sh:/serve.sh:ro]
    deploy:
      replicas: 2
      resources: { reservations: { cpus: "0.01", memory: 32M } }
  migrate:
    <<: *client
    command: sh -c 'sleep 3; PGPASSWORD=$$(cat /run/secrets/db-password) psql -c "CREATE TABLE IF NOT EXISTS notes (text text)"'
    depends_on: { db: { condition: service_healthy } }
  row_counter:
    <<: *client
    user: nobody
    init: true
    entrypoint: [sh, -ec]
    command:
      - |
        export PGPASSWORD="$$(cat /run/secrets/db-password)"
        psql -c "SELECT FROM notes"
        while sleep 1; do psql -Atc "SELECT string_agg(text, ',') FROM notes" > /tmp/notes && cp /tmp/notes /pages/notes; done
    volumes: [pages:/pages]
    depends_on:
      migrate: { condition: service_completed_successfully }
      web: { condition: service_healthy }
  db:
    image: postgis:15-3.3
    command: sh -c 'POSTGRES_PASSWORD=$$(cat /run/secrets/db-password) exec start-database'
    ports: ["5432:5432"]
    secrets: [db-password]
    volumes: [data:/var/lib/postgresql/data]
    healthcheck: { test: [CMD, pg_isready, -h, localhost], interval: 2s, retries: 30 }
volumes: { data: , pages: }
secrets:
  db-password: { environment: DB_PASSWORD }
`;

const server = `
use IO::Socket::INET;
$SIG{TERM} = sub { exit };
$server = IO::Socket::INET->new(LocalPort => $ENV{PORT} || 3000, Listen => 9, ReuseAddr => 1);
while ($client = $server->accept) { 1 while <$client> =~ /\\S/; print $client "HTTP/1.0 200 OK\\r\\n\\r\\n" . \`cat /pages/*\`; close $client }
`;

const otherFile = `
services:
  db:
    image: nginx:latest
    mem_limit: 32m
    cpus: 0.1
  client:
    image: nginx:latest
    mem_limit: 32m
    depends_on: [db]
`;

const files = {
  "store/compose.yaml": storeFile,
  "store/.env": `DB_PASSWORD="it's \\"$$ecret\\""\n`,
  "store/serve.sh": "#!/bin/sh\nexec perl /server.pl\n",
  "store/web/server.pl": server,
  "store/web/Dockerfile": `FROM debian:bookworm-slim
RUN install -d -o nobody /pages && echo from the image > /pages/index
COPY server.pl /
HEALTHCHECK --interval=2s CMD test -e /pages/index
CMD ["/serve.sh"]
`,
  "scaled.yaml": "services:\n  db: { scale: 2 }\n",
  [`${other}/compose.yaml`]: otherFile,
};

const drover = (...words: string[]): Promise<CommandResult> => run("./drover", words, { timeoutSeconds: 900 });
const deploy = (project: string) =>
  succeeded(drover("deploy", join(folder, project, "compose.yaml"), "--timeout", "300"));
const deployScaled = () => drover("deploy", join(folder, "store", "compose.yaml"), join(folder, "scaled.yaml"));
const sql = async (query: string): Promise<string> =>
  (await succeeded(drover("exec", `${store}/db`, "--", "su", "postgres", "-c", `psql -Atc "${query}"`))).stdout.trim();

let cluster: LocalCluster;

async function tasksOf(project: string): Promise<(Task & { appId: string })[]> {
  const { tasks } = await cluster.frontDoor.marathon<{ tasks: (Task & { appId: string })[] }>("/v2/tasks");
  return tasks.filter(({ appId }) => appId.startsWith(`/${project}/`)).sort((a, b) => a.id.localeCompare(b.id));
}

const served = (notes: string): Promise<boolean> =>
  until(`the web app to serve ${notes}`, 120, async () => {
    const { body } = await cluster.frontDoor.request(`${store}-web`, "/");
    ensure(body === `from the image\n${notes}\n`, body);
    return true;
  });

beforeAll(async () => {
  // The other long tests have no internal authentication, so this file comes last.
  await resetCluster(true);
  cluster = await LocalCluster.running();
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text, { mode: name.endsWith(".sh") ? 0o755 : 0o644 });
  }
});

afterAll(async () => {
  for (const project of [store, other]) await drover("remove", project, "--yes");
  const [slave = ""] = cluster.slaves();
  await drover(
    "ssh",
    slave,
    "--",
    `docker volume rm ${store}_data; sudo rm -rf /mnt/gv0/${store}_pages /mnt/gv0/.${store}_pages.lock`,
  );
  const images = await docker(
    "image",
    "ls",
    "--format",
    "{{.Repository}}:{{.Tag}}",
    `docker.marathon.mesos:5000/${store}/web`,
  );
  if (images) await docker("rmi", ...images.trim().split("\n"));
  rmSync(folder, { recursive: true });
});

it("a web app, a worker and PostgreSQL run from one file, and only the web app is public", async () => {
  const { stdout } = await deploy("store");
  expect(stdout).toBe(`https://${cluster.frontDoor.host(`${store}-web`)}:${cluster.frontDoor.httpsPort}\n`);
  const tasks = await tasksOf(store);
  expect([tasks.length, new Set(tasks.map(({ host }) => host)).size]).toEqual([5, 2]);
  expect(tasks.filter(({ ports }) => ports.length > 0).map(({ appId }) => appId)).toEqual(
    Array(2).fill(`/${store}/web`),
  );
  await sql("INSERT INTO notes VALUES ('first')");
  await served("first");
});

it("the secret reaches the task, but not Marathon's definitions", async () => {
  expect((await succeeded(drover("exec", `${store}/db`, "--", "cat", "/run/secrets/db-password"))).stdout).toBe(
    password,
  );
  expect(JSON.stringify(await cluster.frontDoor.marathon(`/v2/groups/${store}`))).not.toContain("$ecret");
});

it("a second deploy restarts nothing", async () => {
  const before = await tasksOf(store);
  const { output } = await deploy("store");
  expect(output.match(/app \S+: \w+/g)?.filter((line) => line.endsWith("unchanged"))).toHaveLength(4);
  expect((await tasksOf(store)).map(({ id }) => id)).toEqual(before.map(({ id }) => id));
});

it("another project has its own db, on a port that nothing declares", async () => {
  await deploy(other);
  const request = "exec 3<>/dev/tcp/db/80; printf 'GET / HTTP/1.0\\r\\n\\r\\n' >&3; cat <&3";
  expect((await succeeded(drover("exec", `${other}/client`, "--", "bash", "-c", request))).stdout).toContain(
    "Served by",
  );
  await sql("UPDATE notes SET text = 'kept'");
  await served("kept");
});

it("a service that left the file is reported and kept", async () => {
  writeFileSync(join(folder, other, "compose.yaml"), otherFile.replace(/ {2}client:.*/s, ""));
  expect((await deploy(other)).output).toContain(`drover remove ${other}/client`);
  expect(await tasksOf(other)).toHaveLength(2);
});

it("the data survives a drain, and the worker finds the database on the other slave", async () => {
  const hostOfDb = async () => (await tasksOf(store)).find(({ appId }) => appId.endsWith("/db"))?.host ?? "";
  const before = await hostOfDb();
  try {
    await succeeded(drover("drain", cluster.hostnameOf(before)));
  } finally {
    await succeeded(drover("undrain", cluster.hostnameOf(before)));
  }
  await deploy("store");
  expect(await hostOfDb()).not.toBe(before);
  await sql("INSERT INTO notes VALUES ('moved')");
  await served("kept,moved");
});

it("a second replica that would leave the block volume behind is rejected", async () => {
  const { code, output } = await deployScaled();
  expect([code, output]).toEqual([1, expect.stringContaining(`${store}_data is a block volume`)]);
});

it("removing the project keeps its data", async () => {
  await succeeded(drover("remove", store, "--yes"));
  expect(await tasksOf(store)).toEqual([]);
  expect((await deployScaled()).output).toContain("is a block volume");
  await deploy("store");
  expect(await sql("SELECT count(*) FROM notes")).toBe("2");
});
