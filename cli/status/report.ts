import type { Outputs } from "../pulumi/stack";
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
