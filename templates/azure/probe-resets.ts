import { mesosAgentPort } from "@drover/lib/ports";
import type { ConfigPart } from "../machine/config";

/**
 * Makes the health probe time out while the agent is not listening. A refused connection marks the slave unhealthy at
 * once, whatever the probe's threshold. The rule is in place before the network is up, and stays through the shutdown.
 * So does a second rule, for the 404 that a starting agent returns before it has its routes.
 * @param source the address that probes come from
 */
export function dropProbeResets(source: string): ConfigPart {
  const unit = (state: string, match: string): string => `[Unit]
Description=Let Azure's health probe time out while the agent is ${state}
DefaultDependencies=no
Wants=network-pre.target
Before=network-pre.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/sbin/iptables -w -A OUTPUT -d ${source} -p tcp --sport ${mesosAgentPort} ${match} -j DROP

[Install]
WantedBy=multi-user.target
`;
  const units = {
    "drover-probe-resets.service": unit("down", "--tcp-flags RST RST"),
    "drover-probe-not-found.service": unit("starting", '-m string --algo kmp --string "HTTP/1.1 404"'),
  };
  // A restart would add the rule twice.
  return { name: "probe-resets", units, onChange: [] };
}
