import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { sendRequest } from "../http/client";
import { type Metric, metricsHandler } from "../http/metrics";
import { Router } from "../http/router";
import { listen } from "../http/server";
import { buildTestImage } from "./image";

let image: Promise<string> | undefined;

/** Runs the promtool of the Prometheus image. @returns its output @throws Error with its findings */
export async function promtool(args: readonly string[], input: string): Promise<string> {
  image ??= buildTestImage("prometheus");
  const run = ["run", "--rm", "--interactive", "--network=none", "--entrypoint=promtool", await image];
  const running = promisify(execFile)("docker", [...run, ...args]);
  running.child.stdin?.end(input);
  return (await running).stdout;
}

/** @throws Error with the findings of `promtool check metrics` */
export async function checkMetrics(text: string): Promise<void> {
  await promtool(["check", "metrics"], text);
}

/** Scrapes an endpoint and checks it with promtool. @returns the values by series, such as `up{job="x"}` */
export async function scrape(url: string): Promise<Record<string, number>> {
  const { status, body } = await sendRequest(url, { timeoutMs: 60_000 });
  if (status !== 200) throw new Error(`${url} returned ${status}: ${body}`);
  await checkMetrics(body);
  return Object.fromEntries(
    [...body.matchAll(/^([^#\n].*) (\S+)$/gm)].map(([, series, value]) => [series, Number(value)]),
  );
}

/** Like {@link scrape}, for a collector without its service. */
export async function scrapeCollector(collect: () => Metric[] | Promise<Metric[]>): Promise<Record<string, number>> {
  const router = new Router().on("GET", "/", metricsHandler(collect, { withProcess: false }));
  const server = await listen(router.handle, 0, "127.0.0.1");
  return scrape(`http://127.0.0.1:${server.port}/`).finally(() => server.close(0));
}
