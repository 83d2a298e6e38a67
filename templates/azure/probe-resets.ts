import { mesosAgentPort } from "@drover/lib/ports";
import type { ConfigPart } from "../machine/config";

/**
 * Makes the health probe time out while the agent is not listening. A refused connection marks the slave unhealthy at
 * once, whatever the probe's threshold. The rule is in place before the network is up, and stays through the shutdown.
 * @param source the address that probes come from
 */
export function dropProbeResets(source: string): ConfigPart {
  const unit = `[Unit]
Description=Let Azure's health probe time out while the agent is down
DefaultDependencies=no
Wants=network-pre.target
Before=network-pre.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/sbin/iptables -w -A OUTPUT -d ${source} -p tcp --sport ${mesosAgentPort} --tcp-flags RST RST -j DROP

[Install]
WantedBy=multi-user.target
`;
  // A restart would add the rule twice.
  return { name: "probe-resets", units: { "drover-probe-resets.service": unit }, onChange: [] };
}
