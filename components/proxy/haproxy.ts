import { accessSecrets } from "@drover/lib/access";
import { haproxyMetricsPort } from "@drover/lib/ports";
import * as pulumi from "@pulumi/pulumi";
import type { Identity } from "../../plugins/drover/sdk/resources";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment, PlannedCore } from "../../stacks/environment";
import { drainBeforeStop } from "../../templates/haproxy/drain";
import { renderIngressProxy } from "../../templates/haproxy/ingress-proxy";
import {
  defaultClientLimits,
  HEALTH_PATH,
  loadBalancerPolicy,
  proxyCpus,
  proxyMemoryMb,
} from "../../templates/haproxy/settings";
import type { Logins } from "../auth/logins";
import type { CoreContext } from "../core/core-service";
import { httpHealth } from "../core/health";
import type { ServiceFile, ServiceSpec } from "../core/service-spec";
import { acmeIdentity } from "./acme-account";
import { aliases } from "./aliases";
import { auditScriptFile, proxyCapabilities, proxyCommand, proxyConfigFile, proxyFolders, proxyPaths } from "./edge";

/** haproxy.cfg. The route controller gets it too, to validate its routes against it. */
export function ingressProxyConfig(
  environment: Environment,
  identity: Identity,
  logins?: pulumi.Output<Logins>,
): ServiceFile {
  const { username, password, formerPassword, caKey } = identity;
  const own = logins?.apply((known) => known.of("core"));
  const config = pulumi
    .all([username, password, formerPassword, caKey, own])
    .apply(([user, present, former, secret, credentials]) =>
      renderIngressProxy({
        ...proxyPaths,
        cpus: environment.limits.haproxy?.cpus ?? proxyCpus,
        domain: environment.domain,
        httpPort: 80,
        httpsPort: 443,
        publicHttpsPort: environment.frontDoor.httpsPort,
        ...(environment.certificate.acme && { acmeThumbprint: acmeIdentity(secret).thumbprint }),
        clientLimits: { inside: environment.subnet.cidr, ...defaultClientLimits },
        access: accessSecrets({ username: user, password: present }, former),
        auditScriptFile: auditScriptFile.path,
        ...(environment.monitoring && { metricsPort: haproxyMetricsPort }),
        aliases: aliases(environment).map((alias) => ({ ...alias, credentials })),
        // On Marathon, Chronos is an app whose host name needs the cluster's password.
        protectedApps: environment.chronos.placement === "marathon" ? ["chronos"] : [],
        requiredAliases: ["mesos", "marathon"],
      }),
    );
  return { path: proxyConfigFile, content: config, permissions: "0600" };
}

/** The time that the load balancer needs to notice that a proxy is draining. A single proxy stops at once. */
function noticeSeconds(environment: Environment): number {
  const { probeSeconds, failures } = loadBalancerPolicy;
  return environment.core.length === 1
    ? 0
    : probeSeconds[cloudFacts(environment).isSingleHost ? "local" : "cloud"] * failures + 1;
}

/** The ingress proxy on each core machine. It routes ports 80 and 443 by host name. */
export function haproxy(machine: PlannedCore, { environment, proxyConfig }: CoreContext): ServiceSpec {
  return {
    name: "haproxy",
    image: "haproxy",
    memoryMb: proxyMemoryMb,
    cpus: proxyCpus,
    env: {},
    user: "root",
    capabilities: proxyCapabilities,
    command: drainBeforeStop(proxyCommand, noticeSeconds(environment)),
    files: [proxyConfig, auditScriptFile],
    folders: proxyFolders,
    health: httpHealth(machine.address, 80, HEALTH_PATH),
    noticeSeconds: noticeSeconds(environment),
    stopSignal: "SIGUSR1",
  };
}
