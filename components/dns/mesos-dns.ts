import { marathonPort, mesosDnsPort, mesosMasterPort } from "@drover/lib/ports";
import type { PlannedCore } from "../../stacks/environment";
import { mesosCredential } from "../auth/mesos-acls";
import type { CoreContext } from "../core/core-service";
import { tcpHealth } from "../core/health";
import { zooKeeperUrl } from "../core/ports";
import type { ServiceSpec } from "../core/service-spec";

/** mesos-dns, to which BIND forwards the zone `mesos.` and that of DC/OS's VIPs. */
export function mesosDns(machine: PlannedCore, { environment, forwarders, logins }: CoreContext): ServiceSpec {
  const { core } = environment;
  const config = {
    zk: zooKeeperUrl(core, "mesos"),
    masters: core.map(({ address }) => `${address}:${mesosMasterPort}`),
    // The master streams changes; polling catches missed events.
    refreshSeconds: 5,
    ttl: 1,
    domain: "mesos",
    port: mesosDnsPort,
    listener: machine.address,
    resolvers: forwarders,
    httpon: true,
    httpport: 8123,
    HTTPListener: machine.address,
    externalon: false,
    // Tasks in bridge networks are reached by their slave's address and host port.
    IPSources: ["host", "netinfo"],
    zkDetectionTimeout: 300,
    // An image that does not know this key only logs a warning.
    marathonUrls: core.map(({ address }) => `http://${address}:${marathonPort}`),
  };
  const render = (more = {}) => `${JSON.stringify({ ...config, ...more }, null, 2)}\n`;
  const withLogin = logins?.apply((known) =>
    render({ mesosAuthentication: "basic", mesosCredentials: mesosCredential(known.of("reader")) }),
  );
  return {
    name: "mesos-dns",
    image: "mesos-dns",
    memoryMb: 256,
    // Its one thread must not be throttled: that stalls every query for the rest of the kernel's 100 ms period.
    cpus: 1,
    env: {},
    command: ["/usr/bin/mesos-dns", "-config=/config.json"],
    files: [{ path: "/config.json", content: withLogin ?? render(), permissions: "0600" }],
    health: tcpHealth(machine.address, mesosDnsPort),
  };
}
