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

/**
 * Makes a machine's own programs read resolv.conf, as on Debian 12. Debian 13's cloud images send their queries to
 * systemd-resolved, which also asks the cloud's resolver, and stays with the fallback resolver once it has used it.
 */
export const bypassResolved: ConfigPart = {
  name: "nsswitch",
  files: [
    {
      path: `/etc/systemd/system/${resolverUnit}.d/30-nsswitch.conf`,
      content: `[Service]\nExecStartPost=/bin/sed -i '/^hosts:/s/ resolve .!UNAVAIL=return.//' /etc/nsswitch.conf\n`,
    },
  ],
  onChange: restart(resolverUnit),
};
