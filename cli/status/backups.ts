import { backupWarnings, summarizeBackups } from "@drover/lib/backup/status";
import type { SshTarget } from "@drover/lib/ssh/connection";
import { queryBackupService } from "../backup/service";
import type { Finding } from "../terminal/format";

/** The last successful backup. Fails if the next one is overdue or failed, or the service does not respond. */
export async function backupFinding(core: readonly SshTarget[], timeoutMs: number): Promise<Finding> {
  const what = "backups";
  try {
    const { status } = await queryBackupService(core, timeoutMs);
    const warnings = backupWarnings(status);
    return {
      what,
      ok: warnings.length === 0,
      text: [`${summarizeBackups(status)}${warnings.length ? "." : ""}`, ...warnings].join(" "),
    };
  } catch (error) {
    return { what, ok: false, text: (error as Error).message };
  }
}
