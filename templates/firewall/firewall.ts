import { type ConfigPart, reload } from "../machine/config";

export interface FirewallArgs {
  /** The cluster's network in CIDR form. It may reach every port. */
  inside: string;
  /** Ports that are open to outside networks, in addition to SSH. */
  open: readonly number[];
  /** Those outside networks. */
  from: readonly string[];
}

const script = "/usr/local/sbin/drover-firewall";
const rulesFolder = "/etc/drover/firewall";

/** One chain of rules that drops everything it does not accept. */
function renderRules(passes: readonly string[]): string {
  const commonRules = [
    // Replies to the machine's own connections.
    "-m conntrack --ctstate ESTABLISHED,RELATED",
    "-i lo",
    // Traffic from the machine's own containers.
    "-i docker+",
    "-i br-+",
    "-p tcp --dport 22",
  ];
  const lines = [...commonRules, ...passes].map((rule) => `-A DROVER ${rule} -j RETURN\n`);
  return `*mangle\n:DROVER - [0:0]\n${lines.join("")}-A DROVER -j DROP\nCOMMIT\n`;
}

/** Packets pass this chain before Docker redirects those for published ports. */
const controlScript = `#!/bin/sh
set -eu
for ip in iptables ip6tables; do
  [ $ip = iptables ] || [ -d /proc/sys/net/ipv6 ] || continue
  jump() { $ip -w -t mangle "$1" PREROUTING -j DROVER; }
  if [ "$1" = up ]; then
    $ip-restore -w --noflush ${rulesFolder}/$ip.rules
    jump -C 2>/dev/null || jump -I
  else
    jump -D
    $ip -w -t mangle -F DROVER
    $ip -w -t mangle -X DROVER
  fi
done
`;

const unit = `[Unit]
Description=Keep the cluster's services to the cluster's own network
Before=docker.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=${script} up
ExecReload=${script} up
ExecStop=${script} down

[Install]
WantedBy=multi-user.target
`;

/**
 * A firewall on existing servers, which have no cloud security group. Only the cluster's machines reach
 * the services, and nobody does over IPv6.
 */
export function firewall({ inside, open, from }: FirewallArgs): ConfigPart {
  const ipv4Rules = [
    `-s ${inside}`,
    "-p icmp",
    "-p udp --dport 68",
    ...from.flatMap((cidr) => open.map((port) => `-s ${cidr} -p tcp --dport ${port}`)),
  ];
  const ipv6Rules = ["-p ipv6-icmp", "-p udp --dport 546"];
  return {
    name: "firewall",
    packages: ["iptables"],
    files: [
      { path: script, content: controlScript, permissions: "0755" },
      { path: `${rulesFolder}/iptables.rules`, content: renderRules(ipv4Rules) },
      { path: `${rulesFolder}/ip6tables.rules`, content: renderRules(ipv6Rules) },
    ],
    units: { "drover-firewall.service": unit },
    onChange: reload("drover-firewall.service"),
  };
}
