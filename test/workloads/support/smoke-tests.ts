import { ensure, until } from "../../cluster/support/until";
import { drover, inApp, type Workloads } from "./workloads";

/**
 * Exercises an app as a user would. It throws unless the app works and still has the data of earlier rounds.
 * @param round starts at 1
 */
type SmokeTest = (cluster: Workloads, round: number) => Promise<void>;

/** Checks that an app's home page contains a text. */
export const page =
  (name: string, text: string) =>
  async ({ frontDoor }: Workloads) => {
    const { status, body } = await frontDoor.request(name, "/");
    ensure(status === 200 && body.includes(text), `${status} ${body}`);
  };

const psql = "PGPASSWORD=$(cat /var/lib/postgresql/data/password) psql -h postgis.marathon.mesos -p 10432 -U postgres";

/** Queries the database over the network. */
export const sql = (statement: string) => inApp("postgis", `${psql} -qAtc "${statement}"`);

const postgis: SmokeTest = async (_, round) => {
  await sql("CREATE TABLE IF NOT EXISTS places (time int PRIMARY KEY, at geometry)");
  await sql(`INSERT INTO places VALUES (${round}, ST_Point(${round}, 50)) ON CONFLICT DO NOTHING`);
  const found = await sql("SELECT count(*), ST_AsText(ST_Collect(at)) FROM places");
  ensure(Number.parseInt(found, 10) >= round && found.includes("|MULTIPOINT"), found);
};

/** Events reach the service, and the broker keeps unconsumed messages. */
const messaging: SmokeTest = async (_, round) => {
  const { confirmed, missing } = JSON.parse(await inApp("rabbitworker", "load 10"));
  ensure(confirmed === 10 && missing === 0, { confirmed, missing });
  const keep = `import broker
channel = broker.open_queue(10)
channel.confirm_delivery()
channel.queue_declare("kept", durable=True)
channel.basic_publish("", "kept", b"x", broker.pika.BasicProperties(delivery_mode=2))
print(channel.queue_declare("kept", passive=True).method.message_count)`;
  const kept = await inApp("rabbitworker", `cd /opt/rabbitworker && python3 -c '${keep}'`);
  ensure(Number(kept) >= round, `${kept} messages kept`);
};

const brokers = [1, 2, 3].map((id) => `broker-${id}.kafka.marathon.mesos:1092${id}`).join(",");

const kafka: SmokeTest = async (_, round) => {
  const client = (tool: string) => `kafka-console-${tool} --bootstrap-server ${brokers} --topic test`;
  await inApp("kafka/broker-1", `echo message ${round} | ${client("producer")}`);
  // Read everything, because failed attempts may have written their messages too.
  const read = `${client("consumer")} --from-beginning --timeout-ms 15000`;
  const messages = (await inApp("kafka/broker-2", read)).split("\n");
  for (let each = 1; each <= round; each++) ensure(messages.includes(`message ${each}`), { lost: each, messages });
};

/** The miners find new shares. The count is reset when the pool restarts. */
const miner: SmokeTest = async () => {
  const shares = async () => {
    const { pool } = JSON.parse(await inApp("miner", "cat /var/lib/miner/state.json"));
    const response = await fetch(`http://${pool.host}:${pool.ports[1]}`, { signal: AbortSignal.timeout(5_000) });
    return ((await response.json()) as { shares: number }).shares;
  };
  const before = await shares();
  await until("more shares", 60, async () => (await shares()) > before || undefined);
};

/** One job of each kind. The last one depends on the backup. */
const jobs = ["shared-volume-usage", "nightly-script", "postgis-backup", "postgis-backup_check"];

/** Runs every job once more, and waits until all have succeeded. */
export const runJobs = async ({ frontDoor }: Workloads) => {
  const successes = async (job: string) => {
    const { body } = await frontDoor.request("chronos", `/v1/scheduler/job/${job}`, { password: true });
    return JSON.parse(body).successCount as number;
  };
  const before = await Promise.all(jobs.map(successes));
  for (const job of jobs.slice(0, -1)) await drover("run", job);
  await until("the jobs to succeed", 60, async () => {
    const now = await Promise.all(jobs.map(successes));
    ensure(
      now.every((count, i) => count > (before[i] ?? 0)),
      { jobs, before, now },
    );
    return true;
  });
};

export const smokeTests: Readonly<Record<string, SmokeTest>> = {
  "demo-nginx": page("demo-nginx", "Served by"),
  apache2: page("apache2", "apache2 serves"),
  sinatra: page("sinatra", "Hello from Sinatra"),
  postgis,
  messaging,
  kafka,
  miner,
  chronos: runJobs,
};
