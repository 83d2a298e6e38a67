import { formatProblem } from "@drover/lib/definitions/problem";
import { inspectDefinitions } from "@drover/lib/definitions/read";
import { nameOfPath, readFileBytes } from "@drover/lib/definitions/read-file";
import type { Command } from "commander";
import { examples, exitCodes, exitsWith } from "../command-line";
import { assertEmpty, convert, printable, renderReport, unreported, writeFiles } from "../import/convert";
import { downloadGroups } from "../import/source";

export function addImport(drover: Command): void {
  drover
    .command("import")
    .description(
      "Write the apps, pods and groups of another Marathon or of DC/OS to files, and report what works on Drover. " +
        "No cluster is changed. Exits with 1 if a definition is unsupported.",
    )
    .argument("<source>", "Marathon's URL, or a saved response of Marathon or Chronos")
    .option("-o, --out <directory>", "a new or empty directory", "imported")
    .option("--ca <file>", "the CA certificate of the source")
    .option("--json", "print the report as JSON")
    .addHelpText("after", "\nLog in with user:password@ in the URL, or with a token in DCOS_AUTH_TOKEN.")
    .addHelpText(
      "after",
      examples(
        "import http://marathon.example.org:8080",
        "import https://dcos.example.org/service/marathon --ca ca.pem",
      ),
    )
    .action(exitsWith(importFrom));
}

async function importFrom(source: string, options: { out: string; ca?: string; json?: boolean }): Promise<number> {
  const { out, ca, json } = options;
  assertEmpty(out);
  const [name, content] = /^https?:\/\//i.test(source)
    ? [new URL(source).host, await downloadGroups(source, { ca, token: process.env.DCOS_AUTH_TOKEN })]
    : [nameOfPath(source), readFileBytes(source)];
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
  writeFiles(out, converted);
  const unsupported = reports.filter(({ errors }) => errors.length > 0).length;
  process.stdout.write(json ? `${JSON.stringify(reports, null, 2)}\n` : renderReport(reports));
  process.stderr.write(`Definitions written to ${out}: ${reports.length} (${unsupported} unsupported).\n`);
  if (skipped.length > 0) process.stderr.write(`Entries skipped: ${skipped.length}.\n`);
  if (unsupported < reports.length) process.stderr.write(`Next: drover deploy --dry-run ${out}/*.json\n`);
  return unsupported + skipped.length > 0 ? exitCodes.failed : 0;
}
