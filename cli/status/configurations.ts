import { publishedFolder, reportsFolder } from "../../templates/machine/catch-up";
import type { Finding } from "../terminal/format";

/** Lists what a core machine has published for slaves, and what they have reported: "<host> <name> <serial> <age>". */
export const configurationsCommand = `ls ${publishedFolder} 2>/dev/null
now=$(date +%s)
for file in $(find ${reportsFolder} -type f 2>/dev/null); do read -r report <$file; echo "\${file##*/} $report $((now - $(stat -c %Y $file)))"; done`;

/** Slaves report every minute. An older report may be of a scale set's member that has been deleted. */
const reportLifetimeSeconds = 180;

/**
 * The slaves that lack the configuration which the last update left for them.
 * @param printed the output of {@link configurationsCommand} on all core machines
 * @param named the slaves that are not members of a scale set
 */
export function slavesBehind(printed: string, named: readonly string[]): string[] {
  const wanted = new Map<string, number>();
  for (const [, name = "", serial] of printed.matchAll(/^(\S+)\.(\d+)\.tar$/gm)) {
    wanted.set(name, Math.max(Number(serial), wanted.get(name) ?? 0));
  }
  const applied = new Map(named.map((name) => [name, { name, serial: 0 }]));
  for (const [, host = "", name = "", serial, age] of printed.matchAll(/^(\S+) (\S+) (\d+) (-?\d+)$/gm)) {
    // An existing server has a host name of its own.
    const slave = named.includes(name) ? name : host;
    if (!named.includes(name) && Number(age) > reportLifetimeSeconds) continue;
    applied.set(slave, { name, serial: Math.max(Number(serial), applied.get(slave)?.serial ?? 0) });
  }
  return [...applied].flatMap(([slave, { name, serial }]) => (serial < (wanted.get(name) ?? 0) ? slave : [])).sort();
}

/** Only a warning, because such a slave works with its previous configuration. */
export function configurationFindings(stack: string, behind: readonly string[]): Finding[] {
  if (behind.length === 0) return [];
  const text = `behind on ${behind.join(", ")}. A slave catches up within a minute of its return; otherwise run \`drover up ${stack}\``;
  return [{ what: "configuration", ok: true, isWarning: true, text }];
}
