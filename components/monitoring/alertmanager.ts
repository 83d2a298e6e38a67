import { alertmanagerGossipPort, alertmanagerPort } from "@drover/lib/ports";
import * as pulumi from "@pulumi/pulumi";
import type { PlannedCore } from "../../stacks/environment";
import { proxyVariables } from "../../templates/cloud-init/mirrors";
import { renderAlertmanagerConfig } from "../../templates/monitoring/alertmanager";
import type { CoreContext } from "../core/core-service";
import { dataFolder, publicUrl } from "../core/ports";
import type { ServiceSpec } from "../core/service-spec";
import { mirrorsOf } from "../mirrors";
import { webServer } from "./web-server";

const configFile = "/etc/alertmanager.yml";
const storage = "/alertmanager";

/** Alertmanager. The members on the core machines form a cluster, so that only one of them sends an alert. */
export function alertmanager(machine: PlannedCore, { environment, logins }: CoreContext): ServiceSpec {
  const web = webServer(machine.address, alertmanagerPort, publicUrl(environment, "alertmanager"), logins);
  const gossip = ({ address }: PlannedCore) => `${address}:${alertmanagerGossipPort}`;
  const peers = environment.core.filter(({ id }) => id !== machine.id);
  return {
    name: "alertmanager",
    image: "alertmanager",
    memoryMb: 128,
    cpus: 0.5,
    env: proxyVariables(mirrorsOf(environment)),
    command: [
      `--config.file=${configFile}`,
      `--storage.path=${storage}`,
      `--cluster.listen-address=${gossip(machine)}`,
      `--cluster.advertise-address=${gossip(machine)}`,
      ...peers.map((peer) => `--cluster.peer=${gossip(peer)}`),
      ...web.flags,
    ],
    files: [
      { path: configFile, content: pulumi.secret(renderAlertmanagerConfig(environment.alerts)), permissions: "0600" },
      ...web.files,
    ],
    folders: { [`${dataFolder}/alertmanager`]: storage },
    health: web.health,
  };
}
