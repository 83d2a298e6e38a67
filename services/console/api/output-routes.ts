import { once } from "node:events";
import type { ServerResponse } from "node:http";
import { finished } from "node:stream";
import { type MesosSummary, readJobLog } from "@drover/lib/chronos/job-log";
import { HttpError } from "@drover/lib/http/reply";
import type { Context, Router } from "@drover/lib/http/router";
import { readAppLog } from "@drover/lib/marathon/app-log";
import type { MarathonClient } from "@drover/lib/marathon/client";
import {
  formatEntry,
  type LogEntry,
  type LogMessage,
  type LogOptions,
  type LogOutput,
  type LogResult,
  optionsFromQuery,
  streams,
} from "@drover/lib/mesos/logs/entry";
import { readLogs } from "@drover/lib/mesos/logs/read-logs";
import { agentSandbox, executorDirectory } from "@drover/lib/mesos/sandbox";
import { jobClient, type ServiceClient } from "../service-client";
import { findAgents } from "./agents";
import { EventStream } from "./event-stream";

/** A log merges at most this many tasks. */
const maxTasks = 20;

const appDefaults = { lines: 200, follow: true };
const taskDefaults = { lines: 1000, follow: false };

/** Rejects path traversal. Mesos allows no such ids either. */
const isId = (id: string): boolean => !/^\.*$|[/\\]/.test(id);

type ReadLog = (options: LogOptions, output: LogOutput) => Promise<LogResult>;

export interface OutputServices {
  marathon: MarathonClient;
  mesos: ServiceClient;
  chronos: ServiceClient | undefined;
}

/**
 * Adds the routes for the output of apps, pods, jobs and single tasks. Other sandbox files are not served here, because
 * they may hold secrets and read-only users can call these routes.
 */
export function addOutputRoutes(router: Router, { marathon, mesos, chronos }: OutputServices): void {
  const taskLog = async ({ params }: Context): Promise<ReadLog> => {
    const { agent, framework = "", executor = "", task = "" } = params;
    if (![framework, executor, task].every(isId)) throw new HttpError(400, "Invalid framework, executor or task id.");
    const { active, dial } = await findAgents(mesos);
    const host = active.find(({ id }) => id === agent)?.hostname;
    if (!host) throw new HttpError(404, "Cannot read the output: the task's slave is unreachable.");
    const directory = executorDirectory(framework, executor);
    // A pod's tasks have their own directories. Other tasks write to their executor's files.
    for (const path of [`${directory}/tasks/${task}`, directory]) {
      const sandbox = agentSandbox(dial, host, path);
      const exists = await sandbox.read("stdout", 0, 1).catch((error: Error) => {
        throw new HttpError(404, error.message);
      });
      const sources = { tasks: [{ taskId: task, name: task, sandbox }], isOpen: false };
      if (exists) return (options, output) => readLogs(async () => sources, { ...options, follow: false }, output);
    }
    throw new HttpError(404, "The slave has no output of this task.");
  };
  const taskPath = "/api/output/:agent/:framework/:executor/:task";
  // Mesos' own page links to these.
  for (const stream of streams) {
    router.on("GET", `${taskPath}/${stream}`, async (context) => {
      const options = { ...optionsOf(context, taskDefaults), stream };
      return sendText(context.response, await taskLog(context), options, withoutSource);
    });
  }
  router
    .on("GET", `${taskPath}/log`, async (context) => send(context, await taskLog(context), taskDefaults, withoutSource))
    .on("GET", "/api/log/*id", async (context) => {
      const { dial, machineName } = await findAgents(mesos);
      const cluster = { marathon, link: { dial }, machineName };
      const read: ReadLog = (options, output) => readAppLog(cluster, `/${context.params.id}`, options, output);
      return send(context, read, appDefaults, formatEntry);
    })
    .on("GET", "/api/job-log/:name", async (context) => {
      if (!chronos) throw new HttpError(404, "This cluster has no Chronos.");
      const mesosSummary = (): Promise<MesosSummary> => mesos.json("/state-summary");
      const access = { ...(await findAgents(mesos)), chronos: jobClient(chronos), mesosSummary };
      const read: ReadLog = (options, output) => readJobLog(access, context.params.name ?? "", options, output);
      return send(context, read, appDefaults, formatEntry);
    });
}

function optionsOf({ query }: Context, defaults: typeof appDefaults): LogOptions {
  try {
    return { ...optionsFromQuery(query, defaults), most: maxTasks };
  } catch (error) {
    throw new HttpError(400, `Invalid query: ${(error as Error).message}.`);
  }
}

function withoutSource(entry: LogEntry, timestamps?: boolean): string {
  if ("notice" in entry) return `[${entry.notice}]\n`;
  return formatEntry({ ...entry, source: "" }, timestamps).slice(" | ".length);
}

/**
 * Responds in the query's `format`: `text` is a plain file, and `entries` is events with a {@link LogMessage} each.
 * Without one, each event is a string of lines, which earlier releases of the command expect.
 */
async function send(
  context: Context,
  read: ReadLog,
  defaults: typeof appDefaults,
  format: typeof formatEntry,
): Promise<undefined> {
  const { query, response } = context;
  const options = optionsOf(context, defaults);
  if (query.get("format") === "text") return sendText(response, read, { ...options, follow: false }, format);
  const stream = new EventStream(response);
  const output = async (message: LogMessage): Promise<void> => {
    if (query.get("format") === "entries") stream.send(JSON.stringify(message));
    else if ("error" in message) stream.send(JSON.stringify(`${message.error}\n`));
    else if (Array.isArray(message)) stream.send(JSON.stringify(textOf(message, format, options)));
    await drained(response, stream.closed);
  };
  // Shows a client that the format is supported, even if the log stays empty.
  if (query.get("format") === "entries") await output([]);
  await read({ ...options, signal: stream.closed }, output).then(
    (result) => output({ result }),
    (error: Error) => output({ error: error.message }),
  );
  stream.end();
  return undefined;
}

async function sendText(
  response: ServerResponse,
  read: ReadLog,
  options: LogOptions,
  format: typeof formatEntry,
): Promise<undefined> {
  const closing = new AbortController();
  finished(response, () => closing.abort());
  response.writeHead(200, { "Content-Type": "text/plain; charset=utf-8", "X-Content-Type-Options": "nosniff" });
  const output: LogOutput = async (entries) => {
    response.write(textOf(entries, format, options));
    await drained(response, closing.signal);
  };
  await read({ ...options, signal: closing.signal }, output).catch((error: Error) =>
    output([{ notice: error.message }]),
  );
  response.end();
  return undefined;
}

function textOf(entries: readonly LogEntry[], format: typeof formatEntry, { timestamps }: LogOptions): string {
  return entries.map((entry) => format(entry, timestamps)).join("");
}

/** Waits for a slow client, so that a long log does not pile up in memory. */
async function drained(response: ServerResponse, signal: AbortSignal): Promise<void> {
  if (response.writableNeedDrain) await once(response, "drain", { signal }).catch(() => {});
}
