import { unprivilegedUser } from "@drover/lib/framework/confinement";
import { mesosAgentPort, relayPort } from "@drover/lib/ports";
import { type ConfigPart, reload } from "../machine/config";
import { type OpenPort, openPorts } from "./open-ports";

export interface HostFirewallArgs {
  role: OpenPort["machine"];
  /** The cluster's network in CIDR form. */
  inside: string;
  /** Where core machines are: addresses, networks, or "first-last". */
  core: readonly string[];
  /** Slaves then use task-isolation.ts: every process outside the system cgroups is a task, even on the host network. */
  internalAuth?: boolean;
  /** With `internalAuth`: some tasks are frameworks, so all tasks reach the ports that frameworks need. */
  hasFrameworks?: boolean;
  /** Tests pass addresses of their own subnet, so that they never contact a real cloud's. */
  cloud?: CloudAddresses;
}

/** Where a cloud offers services to its machines. */
export interface CloudAddresses {
  /** Serves the machine's user data and the token of its identity. */
  metadata: string;
  /** The guest agent's endpoint, the resolver and the source of load balancer probes. */
  platform: string;
}

const cloudAddresses: CloudAddresses = { metadata: "169.254.169.254", platform: "168.63.129.16" };

export const hostFirewallUnit = "drover-host-firewall.service";
const script = "/usr/local/sbin/drover-host-firewall";

const toItself = "-m addrtype --dst-type LOCAL";

const from = (place: string) => (place.includes("-") ? `-m iprange --src-range ${place}` : `-s ${place}`);
const to = (place: string) => (place.includes("-") ? `-m iprange --dst-range ${place}` : `-d ${place}`);

/** multiport takes 15 ports, and a range counts as two. */
const portsPerRule = 7;

/** Rules that drop matching packets to some ports. */
function drop(rows: readonly OpenPort[], match?: string): string[] {
  return ["tcp", "udp"].flatMap((protocol) => {
    const ports = rows
      .filter(({ port }) => port.endsWith("/udp") === (protocol === "udp"))
      .map(({ port }) => port.replace("/udp", "").replace("-", ":"));
    return Array.from({ length: Math.ceil(ports.length / portsPerRule) }, (_, index) => {
      const some = ports.slice(index * portsPerRule, (index + 1) * portsPerRule);
      return `-p ${protocol} -m multiport --dports ${some.join(",")}${match ? ` ${match}` : ""} -j DROP`;
    });
  });
}

function portsOf(role: OpenPort["machine"], ...who: OpenPort["reachedFrom"][]): OpenPort[] {
  return openPorts.filter(({ machine, reachedFrom }) => machine === role && who.includes(reachedFrom));
}

/** The audiences that count as machines only. That includes frameworks if no task is one. */
function machinesOnly({ internalAuth, hasFrameworks }: HostFirewallArgs): OpenPort["reachedFrom"][] {
  return internalAuth && !hasFrameworks ? ["machines", "frameworks"] : ["machines"];
}

/** A chain, and the packets of the built-in chains that jump to it. */
function chain(name: string, entries: readonly string[], rules: readonly string[]): string[] {
  // Only a connection's first packet is checked. The others cost one comparison and need no connection tracking.
  const jumps = entries.flatMap((entry) => ["tcp --syn", "udp"].map((kind) => `-A ${entry} -p ${kind} -j ${name}`));
  return [`-N ${name}`, ...rules.map((rule) => `-A ${name} ${rule}`), ...jumps];
}

function incoming(args: HostFirewallArgs): string[] {
  const { role, inside, core, cloud = cloudAddresses } = args;
  // The surrounding network decides where SSH logins may come from.
  const forMachines = portsOf(role, ...machinesOnly(args)).filter(({ service }) => service !== "sshd");
  const rules = [
    ...["-i lo", ...[...core, cloud.platform].map(from)].map((match) => `${match} -j RETURN`),
    ...drop(portsOf(role, "core")),
    ...drop(forMachines, `! -s ${inside}`),
    // The relay leads to every port of the named containers, so it does not rely on the cloud's rules alone.
    ...(role === "slave" ? [`-p tcp --dport ${relayPort} ! -s ${inside} -j DROP`] : []),
  ];
  return chain("DROVER-IN", ["INPUT"], rules);
}

/** The cluster does not use IPv6, but some services listen on all addresses. */
function incomingIpv6(args: HostFirewallArgs): string[] {
  const rows = portsOf(args.role, "core", ...machinesOnly(args)).filter(({ service }) => service !== "sshd");
  return chain("DROVER-IN", ["INPUT"], ["-i lo -j RETURN", ...drop(rows)]);
}

/** Other machines cannot tell a task from its slave, so tasks are filtered on the slave. */
function fromTasks(args: HostFirewallArgs, version: 4 | 6): string[] {
  const { role, inside, core, internalAuth, hasFrameworks, cloud = cloudAddresses } = args;
  if (role !== "slave") return [];
  const kept = (machine: OpenPort["machine"], match: string) => drop(portsOf(machine, "machines", "core"), match);
  // A master cannot tell a task's connection from its agent's.
  const agentOnly = internalAuth && !hasFrameworks ? portsOf("core", "frameworks") : [];
  const ipv4Rules = [
    `-d ${cloud.metadata} -j DROP`,
    `-d ${cloud.platform} -p tcp -m multiport --dports 80,32526 -j DROP`,
    ...core.flatMap((place) => [...kept("core", to(place)), ...drop(agentOnly, to(place))]),
    ...kept("slave", to(inside)),
  ];
  // Neighbours and the metadata service have link-local addresses even where IPv6 is not configured.
  const ipv6Rules = ["-d fe80::/10 -j DROP"];
  const tasks = chain(
    "DROVER-TASKS",
    ["PREROUTING -i docker+", "PREROUTING -i br-+"],
    [...(version === 4 ? ipv4Rules : ipv6Rules), ...kept("slave", toItself)],
  );
  const own = [
    // A task without a container could enter these cgroups through cron or a user instance of systemd.
    ...["system", "user"].map(
      (slice) => `-m cgroup --path $(group ${slice}.slice) -m owner ! --uid-owner ${unprivilegedUser} -j RETURN`,
    ),
    ...agentOnly.map(
      ({ port }) => `-p tcp --dport ${port} -m cgroup --path $(group tasks.slice) -m owner --uid-owner 0 -j RETURN`,
    ),
    // Executors connect to their agent.
    `-o lo -p tcp --dport ${mesosAgentPort} -j RETURN`,
    "-j DROVER-TASKS",
  ];
  return [...tasks, ...(internalAuth ? chain("DROVER-OUT", ["OUTPUT"], own) : [])];
}

/** The start of a script that takes `up` or `down`. It defines `load` for Drover's chains in a table, and `group`. */
export function rulesScriptHead(table: "mangle" | "nat"): string {
  return `#!/bin/sh
set -eu
action=$1
group() { systemctl show --property=ControlGroup --value "$1"; }
# Atomically deletes the existing rules and, for "up", loads those on standard input.
load() {
  # Not in the pipeline: with iptables-legacy, the listing would wait for the lock that the restore holds.
  existing=$($1 -w -t ${table} -S)
  {
    echo '*${table}'
    printf '%s\\n' "$existing" | sed -n '/DROVER-/s/^-A/-D/p'
    printf '%s\\n' "$existing" | sed -n '/DROVER-/s/^-N/-X/p'
    [ "$action" != up ] || cat
    echo COMMIT
  } | $1-restore -w --noflush
}
`;
}

/** The rules are in the mangle table: packets pass it before Docker redirects them, and Docker does not change it. */
function renderScript(args: HostFirewallArgs): string {
  return `${rulesScriptHead("mangle")}load iptables <<END
${[...incoming(args), ...fromTasks(args, 4)].join("\n")}
END
[ ! -d /proc/sys/net/ipv6 ] || load ip6tables <<END
${[...incomingIpv6(args), ...fromTasks(args, 6)].join("\n")}
END
`;
}

const unit = `[Unit]
Description=Host firewall
Wants=user.slice tasks.slice
After=user.slice tasks.slice
Before=docker.service glusterd.service mesos-agent.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=${script} up
ExecReload=${script} up
ExecStop=${script} down
Restart=on-failure
RestartSec=10

[Install]
WantedBy=multi-user.target
`;

/** Enforces the table of open ports and blocks tasks from the metadata service. */
export function hostFirewall(args: HostFirewallArgs): ConfigPart {
  return {
    name: "host-firewall",
    files: [{ path: script, content: renderScript(args), permissions: "0755" }],
    units: { [hostFirewallUnit]: unit },
    // A restart would leave the machine open for a moment.
    onChange: reload(hostFirewallUnit),
  };
}
