import { jobDefaults } from "@drover/lib/chronos/job-schema";
import { readJob } from "@drover/lib/chronos/model/job-request";
import { plainMessage } from "@drover/lib/definitions/explain";
import { linterFor } from "@drover/lib/definitions/lint/lint";
import { DefinitionError, type Fields, type Note, type Problem } from "@drover/lib/definitions/problem";
import { readDefinitions } from "@drover/lib/definitions/read";
import { notesOfDetails, workloadsIn } from "@drover/lib/definitions/workloads";
import { HttpError } from "@drover/lib/http/reply";
import type { MarathonClient } from "@drover/lib/marathon/client";
import type { EditorKind, ReadResult } from "../definition";
import { checkApp } from "./app-check";

/** Far below the reader's own limits. The console has a 32 MB heap, and YAML takes about 1 KB of it for each value. */
const maxLength = 64 * 1024;
const maxSeparators = 4_000;

const isTooLarge = (text: string) => text.length > maxLength || text.split(/[\n,[\]{}]/).length > maxSeparators;

const rejected = (message: string): ReadResult => ({ errors: [{ message }], warnings: [] });

/** Validates a job with Chronos's rules. Only Chronos knows whether its parents exist. */
function checkJob(job: Fields): Note[] {
  try {
    readJob(job, jobDefaults);
    return [];
  } catch (error) {
    if (!(error instanceof HttpError)) throw error;
    return [{ path: [], message: plainMessage(error.message) }];
  }
}

const checks: Record<EditorKind, (definition: Fields, marathon?: MarathonClient) => Note[] | Promise<Note[]>> = {
  app: async (app, marathon) => notesOfDetails(await checkApp(app, marathon)),
  // Marathon validates a pod when it is submitted.
  pod: () => [],
  job: checkJob,
};

/** Reads one app, pod or job from the editor's text, as `drover deploy` reads a file. */
export async function readDefinition(kind: EditorKind, text: string, marathon?: MarathonClient): Promise<ReadResult> {
  if (isTooLarge(text)) {
    const limits = `${maxLength / 1024} KiB and ${maxSeparators} lines, commas and brackets`;
    return rejected(`the editor is limited to ${limits}. Use drover deploy for larger definitions`);
  }
  try {
    const file = readDefinitions("definition", text);
    const { definitions } = file;
    const [first] = definitions;
    if (definitions.length > 1 || first?.kind !== kind) {
      const found = definitions.length > 1 ? `${definitions.length} definitions` : `one ${first?.kind}`;
      return rejected(`expected one ${kind}, but found ${found}. Use drover deploy instead`);
    }
    const located = ({ path, message }: Note): Problem => first.problemAt(path, message);
    const errors = (await checks[kind](first.value, marathon)).map(located);
    const workloads = workloadsIn(file);
    const warnings = [...file.warnings, ...workloads.flatMap(linterFor(workloads)).map(located)];
    return { ...(errors.length === 0 && { definition: first.value }), errors, warnings };
  } catch (error) {
    if (error instanceof DefinitionError) return { errors: error.problems, warnings: [] };
    throw error;
  }
}
