import type { Outputs } from "../pulumi/state";
import type { Finding } from "../terminal/format";
import { checkCluster } from "./check-cluster";

/** The output of `drover status --json`. */
export interface StatusReport extends Pick<Outputs, "endpoints" | "machines" | "zookeeper" | "dnsServers"> {
  stack: string;
  isWell: boolean;
  /** The load balancer's state: "answers", or what is wrong with it. */
  health: string;
  findings: Finding[];
  username: string;
}

/** Completes "Cluster local: …". A cluster whose workloads do not all work is not called healthy. */
export function overallState(findings: readonly Finding[]): string {
  const failed = findings.filter(({ ok }) => !ok).length;
  if (failed > 0) return `unhealthy, ${failed} of ${findings.length} checks failed`;
  const warned = findings.filter(
    ({ what, isWarning }) => isWarning && ["apps", "canaries", "jobs", "block volumes"].includes(what),
  );
  return warned.length > 0 ? `up, with warnings about ${warned.map(({ what }) => what).join(" and ")}` : "healthy";
}

export async function statusReport(stack: string, outputs: Outputs, timeoutMs?: number): Promise<StatusReport> {
  const findings = await checkCluster(stack, outputs, timeoutMs);
  const { endpoints, machines, zookeeper, dnsServers, credentials } = outputs;
  const isWell = findings.every(({ ok }) => ok);
  const health = findings.find(({ what }) => what === "front door")?.text ?? "";
  return {
    stack,
    isWell,
    health,
    findings,
    endpoints,
    machines,
    zookeeper,
    dnsServers,
    username: credentials.username,
  };
}
