import { readFileSync } from "node:fs";
import { isCompose } from "@drover/lib/compose/sources";
import { formatProblem } from "@drover/lib/definitions/problem";
import { inspectDefinitions } from "@drover/lib/definitions/read";
import { nameOfPath, readFileBytes } from "@drover/lib/definitions/read-file";
import { sendRequest } from "@drover/lib/http/client";
import { wordsOf } from "@drover/lib/marathon/error";
import type { Command } from "commander";
import { examples, exitCodes, exitsWith } from "../command-line";
import { importProject } from "../compose/import";
import { addComposeOptions, assertNoComposeOptions, type ComposeOptions, loadProject } from "../compose/project";
import {
  assertEmpty,
  type Converted,
  convert,
  printable,
  renderReport,
  unreported,
  writeFiles,
} from "../import/convert";

const timeoutMs = 60_000;

interface SourceOptions {
  /** The path of a CA certificate. */
  ca?: string;
  /** A DC/OS authentication token. */
  token?: string;
}

export function addImport(drover: Command): void {
  addComposeOptions(drover.command("import"))
    .description(
      "Write the apps, pods and groups of a Compose file, another Marathon or DC/OS to files, and report what works on Drover. " +
        "No cluster is changed. Exits with 1 if a definition is unsupported.",
    )
    .argument("<source>", "a Compose file, Marathon's URL, or a saved response of Marathon or Chronos")
    .argument("[overrides...]", "more Compose files, which override the first")
    .option("-o, --out <directory>", "a new or empty directory", "imported")
    .option("--ca <file>", "the CA certificate of the source")
    .option("--json", "print the report as JSON")
    .addHelpText("after", "\nLog in with user:password@ in the URL, or with a token in DCOS_AUTH_TOKEN.")
    .addHelpText(
      "after",
      examples(
        "import compose.yaml",
        "import http://marathon.example.org:8080",
        "import https://dcos.example.org/service/marathon --ca ca.pem",
      ),
    )
    .action(exitsWith(importFrom));
}

interface ImportOptions extends ComposeOptions {
  out: string;
  ca?: string;
  json?: boolean;
}

async function importFrom(source: string, overrides: string[], options: ImportOptions): Promise<number> {
  const { out, ca } = options;
  assertEmpty(out);
  const isUrl = /^https?:\/\//i.test(source);
  const [name, content] = isUrl
    ? [new URL(source).host, await downloadGroups(source, { ca, token: process.env.DCOS_AUTH_TOKEN })]
    : [nameOfPath(source), readFileBytes(source)];
  if (!isUrl && isCompose(source, content.toString())) {
    for (const path of overrides) readFileBytes(path);
    const loaded = await loadProject([source, ...overrides], options, source === "-" ? content.toString() : undefined);
    const { converted, notes, errors } = await importProject(loaded);
    process.stderr.write(printable(notes));
    if (converted.length === 0) throw new Error(errors.join("\n"));
    return write(converted, 0, options);
  }
  assertNoComposeOptions(options);
  if (overrides.length > 0) throw new Error(`${name} is not a Compose file, so it must be the only source`);
  // Invalid definitions are reported one by one.
  const inspection = inspectDefinitions(name, content);
  const { skipped, warnings } = inspection;
  const converted = convert(inspection);
  const reports = converted.map(({ report }) => report);
  const notes = [
    ...unreported(warnings, reports).map((problem) => `warning: ${formatProblem(name, problem)}`),
    ...skipped.map((problem) => `skipped: ${formatProblem(name, problem)}`),
  ];
  process.stderr.write(printable(notes));
  if (converted.length === 0) throw new Error(`${name} has no apps, pods or Chronos jobs`);
  return write(converted, skipped.length, options);
}

/** Writes the files and the report. @returns the exit code */
function write(converted: readonly Converted[], skipped: number, { out, json }: ImportOptions): number {
  const reports = converted.map(({ report }) => report);
  writeFiles(out, converted);
  const unsupported = reports.filter(({ errors }) => errors.length > 0).length;
  process.stdout.write(json ? `${JSON.stringify(reports, null, 2)}\n` : renderReport(reports));
  process.stderr.write(`Definitions written to ${out}: ${reports.length} (${unsupported} unsupported).\n`);
  if (skipped > 0) process.stderr.write(`Entries skipped: ${skipped}.\n`);
  if (unsupported < reports.length) process.stderr.write(`Next: drover deploy --dry-run ${out}/*.json\n`);
  return unsupported + skipped > 0 ? exitCodes.failed : 0;
}

/** Downloads all groups, apps and pods of a Marathon with one GET. Credentials come from the URL or the token. */
async function downloadGroups(address: string, { ca, token }: SourceOptions): Promise<string> {
  const url = new URL(address);
  // People paste the address of the UI or of an API route.
  url.pathname = `${url.pathname.replace(/\/(ui|v2)(\/.*)?$|\/+$/, "")}/v2/groups`;
  url.search = ["groups", "apps", "pods"].map((part) => `embed=group.${part}`).join("&");
  const shown = `${url.origin}${url.pathname}`;
  const headers = { accept: "application/json", ...(token && { authorization: `token=${token}` }) };
  const options = { headers, timeoutMs, ...(ca && { ca: readFileSync(ca) }) };
  const response = await sendRequest(url, options).catch(({ message, code }: NodeJS.ErrnoException) => {
    const hint = /CERT|SIGNATURE/.test(code ?? "") ? ". Pass the cluster's CA certificate with --ca" : "";
    throw new Error(`cannot reach ${shown}: ${message || code}${hint}`);
  });
  const { status, body } = response;
  if (status === 200 && /^\s*\{/.test(body)) return body;
  const hint = [401, 403].includes(status)
    ? "Put user:password@ in the URL, or set DCOS_AUTH_TOKEN."
    : status >= 300 && status < 400
      ? `Use the address that it redirects to: ${response.headers.location}`
      : "Is this Marathon's address? On DC/OS, it ends in /service/marathon.";
  throw new Error(`${shown} returned ${status}: ${wordsOf(body).slice(0, 200)}\n${hint}`);
}
