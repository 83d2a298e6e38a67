import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { exec, tryExec } from "../cli/host/exec";
import { root } from "../cli/host/paths";
import { buildImages } from "../cli/images/build";
import { appImage } from "../cli/images/catalogue";
import { computer } from "./computer";
import { renderPlot, type Series } from "./plot";

const workers = 5;
/** Events per second. Five workers at 50 ms per event can handle at most 100. */
const rates = [10, 20, 40, 60, 80];
const seconds = 10;

/** The service variants to compare. */
const services = [
  { name: "5 single-threaded services", program: "single.py", copies: 5 },
  { name: "1 multi-threaded service", program: "multi.py", copies: 1 },
];

/** Path of the result files, without the extension. */
const result = join(root, "docs", "microservices");

const timeoutSeconds = 180;

const prefix = "drover-bench";
const addresses = ["--env", "BROKER_URL=amqp://jobs:jobs@broker:5672", "--env", "MARATHON_URL=http://marathon:8080"];
const docker = (...args: string[]) => exec("docker", args, { timeoutMs: 240_000 });
const numbers = (count: number) => Array.from({ length: count }, (_, index) => index + 1);

/** Starts a container that the others can reach by name. */
async function start(name: string, options: readonly string[], image: string, ...command: string[]): Promise<void> {
  const network = ["--network", prefix, "--network-alias", name];
  await docker("run", "--detach", "--name", `${prefix}-${name}`, ...network, ...options, image, ...command);
}

async function removeAll(): Promise<void> {
  const found = await docker("ps", "--all", "--quiet", "--filter", `name=^${prefix}-`);
  const containers = found.split("\n").filter((id) => id !== "");
  if (containers.length > 0) await docker("rm", "--force", "--volumes", ...containers);
  await tryExec("docker", ["network", "rm", prefix]);
}

/** Starts the broker and the workers. A file in this folder replaces Marathon's task list. */
async function startAround(images: Record<string, string>, folder: string): Promise<void> {
  const { rabbitmq = "", mywebservice = "", rabbitworker = "" } = images;
  await docker("network", "create", prefix);
  const user = ["--env", "RABBITMQ_DEFAULT_USER=jobs", "--env", "RABBITMQ_DEFAULT_PASS=jobs"];
  // In memory, because slow disk confirmations would throttle the publisher.
  await start("broker", [...user, "--tmpfs", "/var/lib/rabbitmq"], rabbitmq);
  // The file server does not run as the folder's owner.
  chmodSync(folder, 0o755);
  const files = ["--volume", `${folder}:/srv/v2/apps/mywebservice:ro`];
  await start("marathon", files, mywebservice, "python3", "-m", "http.server", "--directory", "/srv", "8080");
  for (const worker of numbers(workers)) await start(`worker-${worker}`, addresses, rabbitworker);
}

/** Measures one variant at all rates. */
async function measure({ name, program, copies }: (typeof services)[number], images: Record<string, string>) {
  const { mywebservice = "", rabbitworker = "" } = images;
  for (const copy of numbers(copies)) await start(`service-${copy}`, [], mywebservice, "python3", program);
  const publish = async (events: number, rate: number) => {
    const options = ["--rm", "--name", `${prefix}-load`, "--network", prefix, ...addresses];
    const load = ["load", String(events), "--rate", String(rate), "--patience", String(timeoutSeconds)];
    return JSON.parse(await docker("run", ...options, rabbitworker, ...load));
  };
  // Waits for service discovery.
  await publish(50, 10);
  const points: Series["points"][number][] = [];
  for (const rate of rates) {
    const { confirmed, seconds: taken, median_ms } = await publish(rate * seconds, rate);
    points.push({ published: rate, done: Math.round((10 * confirmed) / taken) / 10, medianMs: median_ms });
    process.stdout.write(`${name}: ${JSON.stringify(points.at(-1))}\n`);
  }
  await docker("rm", "--force", ...numbers(copies).map((copy) => `${prefix}-service-${copy}`));
  return { name, points };
}

/**
 * Compares five single-threaded services with one multi-threaded service at rising rates, without a cluster.
 * Writes the figures and their plot into docs/. There is no target.
 */
export async function microservices(): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), "drover-microservices-"));
  const measured: Series[] = [];
  await removeAll();
  try {
    const images = await buildImages(["rabbitmq", "mywebservice", "rabbitworker"].map(appImage), console.log);
    await startAround(images, folder);
    for (const service of services) {
      const tasks = numbers(service.copies).map((copy) => {
        return { host: `service-${copy}`, ports: [16666], state: "TASK_RUNNING" };
      });
      writeFileSync(join(folder, "tasks"), JSON.stringify({ tasks }));
      measured.push(await measure(service, images));
    }
  } finally {
    await removeAll();
    rmSync(folder, { recursive: true });
  }
  writeFileSync(`${result}.json`, `${JSON.stringify({ computer: computer(), measured }, null, 2)}\n`);
  writeFileSync(`${result}.svg`, renderPlot(measured));
  return 0;
}
