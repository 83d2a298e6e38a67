import { createHash } from "node:crypto";
import { address, domainName, label, wholeNumber } from "./syntax";

export interface ZoneMachine {
  /** One label: the machine is `<name>.<domain>`. */
  name: string;
  address: string;
}

export interface ZoneOptions {
  domain: string;
  machines: readonly ZoneMachine[];
  /**
   * The machines that run BIND and the ingress proxy. They are the name servers, and aliases and apps resolve to them.
   */
  core: readonly string[];
  /** Services with their own host name: `mesos`, `marathon`, `chronos`, `console`. */
  aliases: readonly string[];
  ttlSeconds: number;
  /** Default: a hash of the content. It need not increase, because no server transfers the zone. */
  serial?: number;
}

/**
 * The subdomain that repeats machine and alias names for use as a search domain. The domain itself has a wildcard
 * record, so as a search domain it would resolve even nonexistent external names to the core machines.
 */
const searchLabel = "hosts";

/** The machines' resolver search domain. */
export function searchDomain(domain: string): string {
  return `${searchLabel}.${domain}`;
}

export function zoneFileName(domain: string): string {
  return `db.${domainName(domain, "domain")}`;
}

/**
 * The zone file of the cluster's domain. A wildcard resolves all other names to the core machines, where the ingress
 * proxy routes them to apps.
 * @throws Error that names an invalid value or a duplicate name
 */
export function renderZone(options: ZoneOptions): string {
  const domain = domainName(options.domain, "domain");
  const addresses = new Map<string, string>();
  for (const machine of options.machines) {
    if (addresses.has(machine.name)) throw new Error(`named: two machines are named '${machine.name}'`);
    addresses.set(label(machine.name, "machine name"), address(machine.address, `address of ${machine.name}`));
  }
  const clash = options.aliases.find((alias) => addresses.has(alias));
  if (clash !== undefined) throw new Error(`named: '${clash}' is both a machine and an alias`);
  const core = options.core.map((name) => {
    const at = addresses.get(name);
    if (at === undefined) throw new Error(`named: core machine '${name}' is not among the machines`);
    return { name, at };
  });
  const [primary] = core;
  if (primary === undefined) throw new Error("named: core is empty: the zone would have no name server");

  const aliasLabels = options.aliases.map((alias) => label(alias, "alias"));
  // Valid labels can still add up to a name that is too long.
  domainName(`hostmaster.${domain}`, "full name");
  for (const name of [...addresses.keys(), ...aliasLabels]) domainName(`${name}.${searchDomain(domain)}`, "full name");
  const toCore = (name: string) => core.map(({ at }) => `${name} A ${at}`);
  const named = (suffix: string) => [
    ...[...addresses].map(([name, at]) => `${name}${suffix} A ${at}`),
    ...aliasLabels.flatMap((name) => toCore(`${name}${suffix}`)),
  ];
  const records = [
    ...core.map(({ name }) => `@ NS ${name}`),
    ...named(""),
    ...named(`.${searchLabel}`),
    // An app may be named `hosts`, and the wildcard does not cover an existing name.
    ...toCore(searchLabel),
    ...toCore("*"),
  ].join("\n");
  const ttl = wholeNumber(options.ttlSeconds, "ttlSeconds", 1, 86_400);
  const serial = wholeNumber(options.serial ?? serialOf(`${domain} ${ttl}\n${records}`), "serial", 1, 2 ** 32 - 1);

  return `$ORIGIN ${domain}.
$TTL ${ttl}
@ SOA ${primary.name} hostmaster ${serial} 3600 600 86400 ${ttl}
${records}
`;
}

function serialOf(content: string): number {
  return (createHash("sha256").update(content).digest().readUInt32BE(0) >>> 1) + 1;
}
