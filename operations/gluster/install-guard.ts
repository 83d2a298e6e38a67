import { type Guard, guardPath, guardUnit, guardUnitPath } from "../../templates/storage/guard";
import { shellWord } from "../ssh/shell";
import type { GlusterServer } from "./server";

/** Installs or updates a guard on each server, and restarts it. */
export async function installGuard(
  servers: readonly GlusterServer[],
  guard: Guard,
  args: readonly string[],
): Promise<void> {
  const path = guardPath(guard);
  const install = `printf %s ${shellWord(guard.script)} > ${path}.new
chmod 755 ${path}.new
mv ${path}.new ${path}
printf %s ${shellWord(guardUnit(guard, args))} > ${guardUnitPath(guard)}
systemctl enable --quiet ${guard.name}.service
systemctl restart ${guard.name}.service`;
  await Promise.all(servers.map((server) => server.root(install)));
}
