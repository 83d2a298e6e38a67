import { loginTicket } from "@drover/lib/access";
import { appAddress } from "@drover/lib/marathon/app-address";
import type { Command } from "commander";
import { LOGIN_PATH } from "../../templates/haproxy/access";
import { findApp } from "../apps/find";
import type { ClusterApi } from "../cluster/api";
import { Cluster, withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitsWith } from "../command-line";
import { openBrowser, writePageTo } from "../terminal/browser";

/** How soon the browser has to be there. */
const ticketSeconds = 60;

export function addOpen(drover: Command): void {
  drover
    .command("open")
    .description("Print the address of a service or an app, and open it in the browser where there is one, logged in.")
    .argument("[name]", "console, mesos, marathon, chronos, or an app", "console")
    .addOption(environmentOption())
    .addHelpText("after", examples("open", "open mesos -e ci", "open demo-nginx"))
    .action(exitsWith(open));
}

/** An address, and the one by which a browser gets there logged in, where that is needed. */
async function find(door: ClusterApi, name: string): Promise<{ address: string; way?: URL }> {
  const { frontDoor = "", ...services } = door.endpoints;
  const service = name === "console" ? frontDoor : services[name];
  if (service) {
    if (!(door instanceof Cluster)) return { address: service };
    process.stderr.write(
      `Another browser asks for a user: pulumi stack output credentials --show-secrets -s ${door.name}\n`,
    );
    return {
      address: service,
      way: new URL(`${LOGIN_PATH}#${loginTicket(door.outputs.credentials, ticketSeconds)}`, service),
    };
  }
  const address = appAddress(await findApp(door.marathon, name), frontDoor);
  if (!address) throw new Error(`${name} has no port, so that there is nothing to open`);
  return { address };
}

async function open(name: string, { environment }: { environment: string }): Promise<number> {
  const { address, way } = await withClusterApi(environment, (cluster) => find(cluster, name));
  process.stdout.write(`${address}\n`);
  // Whoever reads the address by a program wants no browser.
  if (process.stdout.isTTY && address.startsWith("https://")) openBrowser(way ? await writePageTo(way) : address);
  return 0;
}
