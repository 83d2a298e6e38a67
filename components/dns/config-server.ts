import { configServerPort, mesosDnsPort } from "@drover/lib/ports";
import { slaveAddress, slaveCapacity, slaveName } from "../../stacks/addresses";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment, PlannedCore } from "../../stacks/environment";
import { proxyVariables } from "../../templates/cloud-init/mirrors";
import { renderNamedConf } from "../../templates/named/named-conf";
import { renderZone, zoneFileName } from "../../templates/named/zone";
import type { CoreContext } from "../core/core-service";
import { httpHealth } from "../core/health";
import type { ServiceFile, ServiceSpec } from "../core/service-spec";
import { mirrorsOf } from "../mirrors";
import { aliases } from "../proxy/aliases";

/** How many slaves the zone lists in advance, at most. */
const mostNamed = 999;

const dnsPort = 53;

/** All slaves that could exist. Listing them in advance means that adding one changes no core machine. */
function possibleSlaves(environment: Environment): { name: string; address: string }[] {
  const { subnet, core } = environment;
  const { addresses } = cloudFacts(environment);
  if (addresses) {
    return Object.entries(addresses)
      .filter(([name]) => !core.some(({ hostname }) => hostname === name))
      .map(([name, address]) => ({ name, address }));
  }
  return Array.from({ length: Math.min(slaveCapacity(subnet), mostNamed) }, (_, number) => ({
    name: slaveName(number),
    address: slaveAddress(subnet, number),
  }));
}

/** BIND's configuration, which is the same on every core machine. */
function namedFiles({ environment, forwarders, plansSlaves }: CoreContext): ServiceFile[] {
  const { domain, subnet, core } = environment;
  const slaves = plansSlaves ? possibleSlaves(environment) : [];
  const conf = renderNamedConf({
    domain,
    networks: [subnet.cidr],
    forwarders: forwarders.map((address) => ({ address, port: dnsPort })),
    mesosDns: core.map(({ address }) => ({ address, port: mesosDnsPort })),
    // Cloud resolvers usually strip DNSSEC signatures, and are trusted as much as the machines.
    dnssecValidation: false,
    cacheMb: 32,
  });
  const zone = renderZone({
    domain,
    machines: [...core.map(({ hostname, address }) => ({ name: hostname, address })), ...slaves],
    core: core.map(({ hostname }) => hostname),
    aliases: aliases(environment).map(({ name }) => name),
    ttlSeconds: 60,
  });
  return [
    { path: "/config/named/named.conf", content: conf },
    { path: `/config/named/${zoneFileName(domain)}`, content: zone },
  ];
}

/** nginx, which serves the core services' configuration: generated files, and those of a git repository. */
export function configServer(machine: PlannedCore, context: CoreContext): ServiceSpec {
  const { environment } = context;
  const repository = environment.configRepository;
  return {
    name: "config-server",
    image: "config-server",
    memoryMb: 128,
    cpus: 0.5,
    env: {
      CONFIG_LISTEN: `${machine.address}:${configServerPort}`,
      ...(repository && {
        CONFIG_GIT_URL: repository.url,
        CONFIG_GIT_REF: repository.branch,
        CONFIG_GIT_INTERVAL_SECONDS: String(repository.intervalSeconds),
        ...proxyVariables(mirrorsOf(environment)),
      }),
    },
    user: "www-data",
    writable: ["/srv"],
    files: namedFiles(context),
    health: httpHealth(machine.address, configServerPort, "/_health"),
  };
}
