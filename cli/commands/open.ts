import { loginTicket } from "@drover/lib/access";
import { resourcePath } from "@drover/lib/marathon/client";
import type { Pod } from "@drover/lib/marathon/pod-types";
import { readRoutes } from "@drover/lib/marathon/routes";
import type { Command } from "commander";
import { LOGIN_PATH } from "../../templates/haproxy/access";
import { assertServed, proxyErrorAt } from "../apps/await-address";
import { findApp } from "../apps/find";
import type { ClusterApi } from "../cluster/api";
import { RunningCluster, withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitsWith } from "../command-line";
import { openBrowser, writePageTo } from "../terminal/browser";

/** The lifetime of a login ticket. */
const ticketSeconds = 60;

export function addOpen(drover: Command): void {
  drover
    .command("open")
    .description("Print the URL of a service, an app or a pod. In a terminal, also open it in the browser, logged in.")
    .argument("[name]", "console, mesos, marathon, chronos, an app or a pod", "console")
    .addOption(environmentOption())
    .addHelpText("after", examples("open", "open mesos -e ci", "open demo-nginx"))
    .action(exitsWith(open));
}

/** The public URL and, for a cluster service, a URL that also logs the browser in. */
async function find(api: ClusterApi, name: string): Promise<{ address: string; loginUrl?: URL }> {
  const { frontDoor = "", ...services } = api.endpoints;
  const service = name === "console" ? frontDoor : services[name];
  if (service) {
    if (!(api instanceof RunningCluster)) return { address: service };
    process.stderr.write(
      `To log in from another browser, run: pulumi stack output credentials --show-secrets -s ${api.name}\n`,
    );
    return {
      address: service,
      loginUrl: new URL(`${LOGIN_PATH}#${loginTicket(api.outputs.credentials, ticketSeconds)}`, service),
    };
  }
  const pod = await api.marathon.tryGet<Pod>(resourcePath("pods", name));
  const workload = pod?.id === undefined ? await findApp(api.marathon, name) : pod;
  // The routes of the previous version are still the ones that are served.
  const routes = (await readRoutes(api.marathon, frontDoor))(workload);
  const { address, errors, warnings } = routes;
  if (address) {
    for (const error of errors) process.stderr.write(`warning: ${name}: ${error}\n`);
    if (address.startsWith("https://") && (await proxyErrorAt(api, address).catch(() => undefined))) {
      process.stderr.write(`warning: no task of ${name} responds to HTTP at ${address}\n`);
    }
    return { address };
  }
  assertServed(name, routes);
  const cause = pod ? "is not public: a pod needs a TCP endpoint and the label HAPROXY_GROUP=external" : "has no port";
  throw new Error(
    warnings.length > 0 ? `${name} has no URL: ${warnings.join("; ")}` : `${name} ${cause}, so it has no URL`,
  );
}

async function open(name: string, { environment }: { environment: string }): Promise<number> {
  const { address, loginUrl } = await withClusterApi(environment, (cluster) => find(cluster, name));
  process.stdout.write(`${address}\n`);
  // A script that reads the URL needs no browser.
  if (process.stdout.isTTY && address.startsWith("https://"))
    openBrowser(loginUrl ? await writePageTo(loginUrl) : address);
  return 0;
}
