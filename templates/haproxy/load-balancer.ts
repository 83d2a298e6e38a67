import { timeoutLines } from "./base";
import type { Server } from "./servers";
import { loadBalancerPolicy, loadBalancerTimeouts, maxConnections } from "./settings";
import { host, name, port } from "./syntax";

export interface LoadBalancerOptions {
  /** The load balancer's own ports. */
  httpPort: number;
  httpsPort: number;
  /** The ingress proxies' ports. */
  serverHttpPort: number;
  serverHttpsPort: number;
  /** App service ports, forwarded unchanged. */
  ports: readonly number[];
  servers: readonly Omit<Server, "port">[];
}

/**
 * haproxy.cfg of the local equivalent of a cloud load balancer. It forwards TCP to the healthy ingress proxies without
 * terminating TLS. A failed connection marks a proxy down until it passes its checks again, and is retried on another.
 * Connections to a dead machine close after 30 s without an ACK; `shutdown-sessions` would also kill the retried one.
 * Any change of this text replaces the load balancer of existing clusters, which drops requests.
 * That is why it has no fallback servers.
 * @throws Error that names an invalid value
 */
export function renderLoadBalancer(options: LoadBalancerOptions): string {
  const { probePath, probeSeconds, failures } = loadBalancerPolicy;
  const checkPort = port(options.serverHttpPort, "serverHttpPort");
  // Wait 3 s: after a partition, a proxy has no app servers until its next health checks, which run every 2 s.
  const rise = options.servers.length > 1 ? 7 : 1;
  const pass = (section: string, listenPort: number, serverPort: number) => `
listen ${section}
  bind :${port(listenPort, `${section} port`)}
  option httpchk GET ${probePath}
  default-server check port ${checkPort} inter ${probeSeconds.local}s fastinter 500ms fall ${failures} rise ${rise} observe layer4 error-limit 1 on-error mark-down tcp-ut 30s
${options.servers
  .map(
    (server) =>
      `  server ${name(server.name, "server name")} ${host(server.address, "server address")}:${port(serverPort, `server ${section} port`)}\n`,
  )
  .join("")}`;

  return `global
  user haproxy
  group haproxy
  log stdout format raw local0 notice
  maxconn ${maxConnections.frontDoor}
  hard-stop-after 30s

defaults
  mode tcp
  log global
  option tcplog
  option dontlognull
  balance leastconn
  option srvtcpka
  srvtcpka-idle 10s
  srvtcpka-intvl 5s
  retries 3
  option redispatch 1
${timeoutLines(loadBalancerTimeouts)}${pass("http", options.httpPort, options.serverHttpPort)}${pass("https", options.httpsPort, options.serverHttpsPort)}${options.ports.map((own) => pass(`port_${own}`, own, own)).join("")}`;
}
