import { type AuditEntry, auditPath } from "@drover/lib/auth-api";
import type { Command } from "commander";
import { withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitsWith, wholeNumber } from "../command-line";
import { renderTable } from "../terminal/format";

export function addAudit(drover: Command): void {
  drover
    .command("audit")
    .description("List who has changed what through the front door, and how it was answered; the newest last.")
    .argument("[text]", "only what has it in its user, path or subject")
    .option("-n, --lines <count>", "how many", wholeNumber, 100)
    .addOption(environmentOption())
    .option("--json", "for programs")
    .addHelpText("after", examples("audit", "audit demo-nginx -n 10", "audit ada@example.org --json"))
    .action(exitsWith(audit));
}

/** Without control characters, by which who is in the log could write over its lines in a terminal. */
function row({ time, user, from, status, method, host, path, subject }: AuditEntry): string[] {
  const cells = [time, user, from, String(status ?? "-"), `${method} ${host}${path} ${subject}`];
  return cells.map((cell) => cell.replace(/\p{C}/gu, "?"));
}

async function audit(text: string | undefined, options: { environment: string; lines: number; json?: boolean }) {
  const path = `${auditPath}?${new URLSearchParams({ lines: String(options.lines), match: text ?? "" })}`;
  const entries = await withClusterApi(options.environment, (door) => door.request<AuditEntry[]>("frontDoor", path));
  const heads = ["TIME", "USER", "FROM", "ANSWER", "REQUEST"];
  process.stdout.write(
    options.json ? `${JSON.stringify(entries, null, 2)}\n` : renderTable([heads, ...entries.map(row)]),
  );
  return 0;
}
