import { auditFolder, auditPath, authApiSocket, oidcPath, ownAuditFile } from "@drover/lib/auth-api";
import type { EdgePaths } from "./base";
import { filePath } from "./syntax";

/**
 * The converter `lua.audit`, which appends its input to the audit log. docs/design/authentication.md explains why
 * `log` is not used. Each entry starts with a newline, so that a truncated entry cannot corrupt the next.
 */
export function auditScript({ routesDir }: EdgePaths): string {
  return `core.register_converters("audit", function(line)
  local file = io.open("${filePath(routesDir, "routesDir")}/${auditFolder}/${ownAuditFile}", "a")
  local written = file and file:write("\\n" .. line)
  local closed = file and file:close()
  if not (written and closed) then core.Alert("cannot write the audit log: " .. line) end
  return ""
end)
`;
}

/** Truncated, so that no request can make a line longer than HAProxy's buffer. */
const text = (sample: string, bytes = 200) => `"%[${sample},bytes(0,${bytes}),json]"`;

const requestFields = Object.entries({
  id: text("var(txn.audit)"),
  ms: "%[date(0,ms)]",
  user: text("var(txn.user)", 400),
  from: '"%[src]"',
  method: text("method"),
  host: text("var(txn.host)"),
  path: text("path", 1000),
  subject: text("var(txn.subject)"),
}).map(([key, value]) => `"${key}":${value}`);

/** Only these body fields are logged, because the rest may contain secrets. The last one present wins. */
const subjects = ["type", "name", "id"].map(
  (key) => `  http-request set-var(txn.subject) 'req.body,json_query("$.${key}")' if audited\n`,
);

/**
 * Frontend rules that follow those of access.ts. They log one line before a modifying request is forwarded and one with
 * its status, and route the auth and audit API to the edge. /api/check-app is exempt: it changes nothing, and the
 * console calls it on every keystroke.
 */
export const AUDIT_RULES = `  http-request set-var(txn.audit) uuid if known changes or known !{ method GET HEAD } !{ path /api/check-app }
  acl audited var(txn.audit) -m found
  http-request wait-for-body time 10s if audited !changes
${subjects.join("")}  http-request set-var-fmt(txn.line) '{${requestFields.join(",")}}' if audited
  http-request set-var(txn.line) var(txn.line),lua.audit if audited
  http-after-response set-var-fmt(txn.line) '{"id":"%[var(txn.audit)]","status":%[status]}' if audited
  http-after-response set-var(txn.line) var(txn.line),lua.audit if audited
  http-request set-log-level silent if needs_login { path_beg ${oidcPath}/callback }
  use_backend edge if needs_login { path_beg ${oidcPath} ${auditPath} }
`;

/** The sections that must precede {@link AUDIT_RULES}. @param scriptFile contains {@link auditScript} */
export function auditSections({ socketDir }: EdgePaths, scriptFile: string): string {
  return `
global
  lua-load ${filePath(scriptFile, "auditScriptFile")}

backend edge
  server edge unix@${filePath(socketDir, "socketDir")}/${authApiSocket}
`;
}
