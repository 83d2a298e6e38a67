import { ensure, until } from "../../cluster/support/until";
import { drover, inApp, type Workloads } from "./workloads";

/**
 * An app as its user would use it. It throws until the app does what it should, with all that it was given before.
 * @param time counts from 1
 */
type Use = (cluster: Workloads, time: number) => Promise<void>;

/** An app's first page has this text. */
export const page =
  (name: string, text: string) =>
  async ({ door }: Workloads) => {
    const { status, body } = await door.request(name, "/");
    ensure(status === 200 && body.includes(text), `${status} ${body}`);
  };

const psql = "PGPASSWORD=$(cat /var/lib/postgresql/data/password) psql -h postgis.marathon.mesos -p 10432 -U postgres";

/** Asks the database over the network. */
export const sql = (statement: string) => inApp("postgis", `${psql} -qAtc "${statement}"`);

const postgis: Use = async (_, time) => {
  await sql("CREATE TABLE IF NOT EXISTS places (time int PRIMARY KEY, at geometry)");
  await sql(`INSERT INTO places VALUES (${time}, ST_Point(${time}, 50)) ON CONFLICT DO NOTHING`);
  const found = await sql("SELECT count(*), ST_AsText(ST_Collect(at)) FROM places");
  ensure(Number.parseInt(found, 10) >= time && found.includes("|MULTIPOINT"), found);
};

/** An event gets to the service, and what nobody has taken from the broker yet is still there. */
const messaging: Use = async (_, time) => {
  const { confirmed, missing } = JSON.parse(await inApp("rabbitworker", "load 10"));
  ensure(confirmed === 10 && missing === 0, { confirmed, missing });
  const keep = `import broker
channel = broker.open_queue(10)
channel.confirm_delivery()
channel.queue_declare("kept", durable=True)
channel.basic_publish("", "kept", b"x", broker.pika.BasicProperties(delivery_mode=2))
print(channel.queue_declare("kept", passive=True).method.message_count)`;
  const kept = await inApp("rabbitworker", `cd /opt/rabbitworker && python3 -c '${keep}'`);
  ensure(Number(kept) >= time, `${kept} messages kept`);
};

const brokers = [1, 2, 3].map((id) => `broker-${id}.kafka.marathon.mesos:1092${id}`).join(",");

const kafka: Use = async (_, time) => {
  const client = (tool: string) => `kafka-console-${tool} --bootstrap-server ${brokers} --topic test`;
  await inApp("kafka/broker-1", `echo message ${time} | ${client("producer")}`);
  // All that there is, since each try that has failed may have written its message, too.
  const read = `${client("consumer")} --from-beginning --timeout-ms 15000`;
  const messages = (await inApp("kafka/broker-2", read)).split("\n");
  for (let each = 1; each <= time; each++) ensure(messages.includes(`message ${each}`), { lost: each, messages });
};

/** The miners find shares: that of a pool which has ended are gone with it. */
const miner: Use = async () => {
  const shares = async () => {
    const { pool } = JSON.parse(await inApp("miner", "cat /var/lib/miner/state.json"));
    const answer = await fetch(`http://${pool.host}:${pool.ports[1]}`, { signal: AbortSignal.timeout(5_000) });
    return ((await answer.json()) as { shares: number }).shares;
  };
  const before = await shares();
  await until("more shares", 30, async () => (await shares()) > before || undefined);
};

/** One of each kind; the last one follows the backup. */
const jobs = ["shared-volume-usage", "nightly-script", "postgis-backup", "postgis-backup_check"];

/** Has every job run once more, with success. */
export const runJobs = async ({ door }: Workloads) => {
  const successes = async (job: string) => {
    const { body } = await door.request("chronos", `/v1/scheduler/job/${job}`, { password: true });
    return JSON.parse(body).successCount as number;
  };
  const before = await Promise.all(jobs.map(successes));
  for (const job of jobs.slice(0, -1)) await drover("run", job);
  await until("the jobs' ends", 60, async () => {
    const now = await Promise.all(jobs.map(successes));
    ensure(
      now.every((count, i) => count > (before[i] ?? 0)),
      { jobs, before, now },
    );
    return true;
  });
};

export const uses: Readonly<Record<string, Use>> = {
  "demo-nginx": page("demo-nginx", "Served by"),
  apache2: page("apache2", "apache2 serves"),
  sinatra: page("sinatra", "Hello from Sinatra"),
  postgis,
  messaging,
  kafka,
  miner,
  chronos: runJobs,
};
