import { searchDomain } from "../named/zone";
import { type ConfigPart, restart } from "./config";

export interface ResolverArgs {
  /** The cluster's domain. Single-label names are resolved under it. */
  domain: string;
  /** Addresses of the cluster's resolvers: the core machines. */
  resolvers: readonly string[];
  /** An external resolver, for machines that need DNS before the cluster's resolvers run. Default: none. */
  fallbackResolver?: string;
}

export const resolverUnit = "drover-resolver.service";

const resolverFile = "/etc/drover/resolv.conf";

const unit = `[Unit]
Description=Resolve names through the cluster's DNS servers
Before=docker.service
After=network.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -c '[ ! -L /etc/resolv.conf ] || rm /etc/resolv.conf; cat ${resolverFile} > /etc/resolv.conf'

[Install]
WantedBy=multi-user.target
`;

/** Installs the cluster's resolvers at every boot, replacing what a DHCP client or container engine wrote. */
export function resolverPart({ resolvers, fallbackResolver, domain }: ResolverArgs): ConfigPart {
  // resolv.conf allows three servers. With a fallback resolver, `rotate` is off so that the cluster's come first.
  const addresses = fallbackResolver ? [...resolvers.slice(0, 2), fallbackResolver] : resolvers;
  const options = `timeout:1 attempts:2${fallbackResolver ? "" : " rotate"}`;
  const content = `${addresses.map((address) => `nameserver ${address}\n`).join("")}search ${searchDomain(domain)}\noptions ${options}\n`;
  return { name: "resolver", files: [{ path: resolverFile, content }], units: { [resolverUnit]: unit } };
}

/** Takes `bypass` or `restore`. */
export const nsswitchScript = "/usr/local/sbin/drover-nsswitch";

/** Only the line for hosts is saved, because the owner of an existing server may change the others meanwhile. */
const nsswitchProgram = String.raw`#!/bin/sh
set -eu
file=/etc/nsswitch.conf
saved=/var/lib/drover/nsswitch-hosts
hosts='^[[:space:]]*hosts:'
replace() { sed -i --follow-symlinks -e "/$hosts/{r /dev/stdin" -e 'd}' $file; }
case $1 in
bypass)
  before=$(grep -s "$hosts" $file) || exit 0
  # Removes the source with its action, or replaces it if DNS is no source yet.
  after=$(printf '%s\n' "$before" | sed -E 's/[[:space:]]*#.*//; s/\<resolve\>([[:space:]]*\[[^]]*\])?/@/; /@/!d
    /\<dns\>/s/[[:space:]]*@//; s/@/dns/')
  [ -n "$after" ] || exit 0
  mkdir -p /var/lib/drover
  printf '%s\n' "$before" >$saved
  printf '%s\n' "$after" | replace
  ;;
restore) [ ! -s $saved ] || replace <$saved ;;
esac
`;

/**
 * Makes a machine's own programs read resolv.conf, as on Debian 12. Debian 13's cloud images send their queries to
 * systemd-resolved, which also asks the network's resolver, and stays with the fallback resolver once it has used it.
 */
export const bypassResolved: ConfigPart = {
  name: "nsswitch",
  files: [
    { path: nsswitchScript, content: nsswitchProgram, permissions: "0755" },
    {
      path: `/etc/systemd/system/${resolverUnit}.d/30-nsswitch.conf`,
      content: `[Service]\nExecStartPost=${nsswitchScript} bypass\n`,
    },
  ],
  onChange: restart(resolverUnit),
};
