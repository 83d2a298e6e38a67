import { Readable } from "node:stream";
import { execOn, type SshTarget } from "@drover/lib/ssh/connection";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import { publishedFolder } from "../../../templates/machine/catch-up";
import { archiveOf, type Configuration } from "./archive";

const timeoutMs = 60_000;

const removeOthers = (name: string, kept = "none") =>
  `find ${publishedFolder} -name '${name}.*' ! -name '${kept}' -delete`;

/**
 * Leaves a configuration on the core machines, for slaves to fetch. One copy is enough, because they ask every machine.
 * @throws Error when no core machine has it
 */
export async function publish(core: readonly SshTarget[], name: string, configuration: Configuration): Promise<void> {
  const archive = await archiveOf(configuration);
  const file = `${name}.${configuration.serial}.tar`;
  const script = `set -e; umask 077; cd ${publishedFolder}; cat >${name}.new; sync ${name}.new; mv ${name}.new ${file}; ${removeOthers(name, file)}`;
  const results = await Promise.allSettled(
    core.map((machine) => execOn(machine, script, machineTimeout(timeoutMs), Readable.from([archive]))),
  );
  const failures = results.flatMap((result) => (result.status === "rejected" ? (result.reason as Error).message : []));
  if (failures.length === core.length) {
    throw new Error(`cannot store the configuration of ${name} on a core machine: ${failures.join("; ")}`);
  }
}

/** Deletes a published configuration where it can. A copy that stays is older than the slave's own, and is not fetched. */
export async function withdraw(core: readonly SshTarget[], name: string): Promise<void> {
  await Promise.allSettled(core.map((machine) => execOn(machine, removeOthers(name), machineTimeout(timeoutMs))));
}
