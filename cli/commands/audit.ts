import { type AuditEntry, auditPath } from "@drover/lib/auth-api";
import type { Command } from "commander";
import { withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitsWith, wholeNumber } from "../command-line";
import { renderTable } from "../terminal/format";

export function addAudit(drover: Command): void {
  drover
    .command("audit")
    .description("List the changes made through the cluster's APIs, oldest first: who, what, and the response status.")
    .argument("[text]", "show only entries whose user, path or subject contains this text")
    .option("-n, --lines <count>", "number of entries", wholeNumber, 100)
    .addOption(environmentOption())
    .option("--json", "print JSON")
    .addHelpText("after", examples("audit", "audit demo-nginx -n 10", "audit ada@example.org --json"))
    .action(exitsWith(audit));
}

/** Strips control characters. Clients supply these fields and could otherwise overwrite terminal output. */
function row({ time, user, from, status, method, host, path, subject }: AuditEntry): string[] {
  const cells = [time, user, from, String(status ?? "-"), `${method} ${host}${path} ${subject}`];
  return cells.map((cell) => cell.replace(/\p{C}/gu, "?"));
}

async function audit(text: string | undefined, options: { environment: string; lines: number; json?: boolean }) {
  const path = `${auditPath}?${new URLSearchParams({ lines: String(options.lines), match: text ?? "" })}`;
  const entries = await withClusterApi(options.environment, (api) => api.request<AuditEntry[]>("frontDoor", path));
  const headings = ["TIME", "USER", "FROM", "STATUS", "REQUEST"];
  process.stdout.write(
    options.json ? `${JSON.stringify(entries, null, 2)}\n` : renderTable([headings, ...entries.map(row)]),
  );
  return 0;
}
