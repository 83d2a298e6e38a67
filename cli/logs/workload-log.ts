import { once } from "node:events";
import { type JobLogResult, type MesosSummary, readJobLog, runToRead } from "@drover/lib/chronos/job-log";
import { readAppLog } from "@drover/lib/marathon/app-log";
import { ServerSentEventParser } from "@drover/lib/marathon/server-sent-events";
import {
  formatEntry,
  type LogEntry,
  type LogMessage,
  type LogOptions,
  type LogOutput,
  type LogResult,
  logQuery,
} from "@drover/lib/mesos/logs/entry";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import type { ClusterApi } from "../cluster/api";
import { chronosOf } from "../jobs/jobs";

/** The number of past lines, unless the user asks for another. */
export const defaultLines = 100;

/** The console sends a keep-alive every 10 s. */
const timeoutMs = 30_000;

/** Prints lines to standard output and notices to standard error. It waits for a slow reader. */
export function printer(timestamps = false): LogOutput {
  const write = async (stream: NodeJS.WriteStream, text: string): Promise<void> => {
    if (text !== "" && !stream.write(text) && stream.writableNeedDrain) await once(stream, "drain").catch(() => {});
  };
  return async (entries) => {
    let lines = "";
    for (const entry of entries) {
      if ("notice" in entry) {
        await write(process.stdout, lines);
        await write(process.stderr, formatEntry(entry));
        lines = "";
      } else lines += formatEntry(entry, timestamps);
    }
    await write(process.stdout, lines);
  };
}

/** Reads the log of an app or pod: from the agents, or through the console for a user without SSH access. */
export function appLog(api: ClusterApi, id: string, options: LogOptions, output: LogOutput): Promise<LogResult> {
  if (!api.usesSingleSignOn) return readAppLog(api, id, options, output);
  return readFromConsole(api, `/api/log${id}`, options, output);
}

/** Like {@link appLog}, for the run of a job in `options.run`, or else its last one. */
export async function jobLog(
  api: ClusterApi,
  name: string,
  options: LogOptions,
  output: LogOutput,
): Promise<JobLogResult> {
  const access = {
    chronos: chronosOf(api),
    mesosSummary: () => api.request<MesosSummary>("mesos", "/state-summary"),
    dial: api.link.dial,
    machineName: (host: string) => api.machineName(host),
  };
  if (!api.usesSingleSignOn) return readJobLog(access, name, options, output);
  // A reconnect must continue the same run.
  const run = options.follow ? (options.run ?? runToRead(await access.chronos.status(name), options)) : options.run;
  const path = `/api/job-log/${encodeURIComponent(name)}`;
  return readFromConsole(api, path, { ...options, run }, output).catch((error: Error & { status?: number }) =>
    // The console of an earlier release has no such route. Chronos still reports the result.
    error.status === 404 ? readJobLog(access, name, options, output) : Promise.reject(error),
  );
}

/** The console ends every stream after 15 minutes, to have the session checked. Reading resumes where it stopped. */
async function readFromConsole(
  api: ClusterApi,
  path: string,
  options: LogOptions,
  output: LogOutput,
): Promise<JobLogResult> {
  const lastTimes: Record<string, number> = {};
  for (let query = options; ; ) {
    const response = await api.open("frontDoor", `${path}?${logQuery(query)}&format=entries`, {
      timeoutMs: machineTimeout(timeoutMs),
    });
    const startedAtMs = Date.parse(response.headers.date ?? "") || Date.now();
    const abort = (): void => void response.destroy();
    options.signal?.addEventListener("abort", abort);
    const parser = new ServerSentEventParser();
    let [isCurrentRelease, hasLines] = [false, false];
    try {
      for await (const text of response.setEncoding("utf8")) {
        for (const { data } of parser.push(text)) {
          const message = JSON.parse(data) as LogMessage | string;
          if (typeof message === "string") {
            await output([...(hasLines ? [] : unsupportedOptions(options)), ...entriesOf(message)]);
            hasLines = true;
          } else if ("result" in message) return message.result;
          else if ("error" in message) throw new Error(message.error);
          else {
            isCurrentRelease = true;
            for (const entry of message) {
              if ("text" in entry) lastTimes[entry.source] = Math.max(lastTimes[entry.source] ?? 0, entry.timeMs ?? 0);
            }
            await output(message);
          }
        }
      }
    } catch (error) {
      if (!options.signal?.aborted) throw error;
    } finally {
      options.signal?.removeEventListener("abort", abort);
    }
    if (options.signal?.aborted || !isCurrentRelease) return { tasks: 1, hasFailed: false };
    if (!options.follow) throw new Error("the console closed the connection before the end of the log");
    query = { ...options, lines: Infinity, sinceMs: query.resume ? query.sinceMs : startedAtMs, resume: lastTimes };
  }
}

/** The console of an earlier release sends formatted text, in which the streams are not marked. */
function entriesOf(text: string): LogEntry[] {
  return text
    .split("\n")
    .slice(0, -1)
    .map((line) => {
      const [, source, rest = ""] = /^(\S+) \| (.*)$/s.exec(line) ?? [];
      return source === undefined ? { notice: line } : { source, stream: "stdout", text: rest };
    });
}

function unsupportedOptions({ lines, sinceMs, timestamps, stream }: LogOptions): LogEntry[] {
  const notice =
    "this cluster's console reads only the last 64 KiB of each stream, and ignores --since, --timestamps and --stream. To update it, run: drover up";
  return sinceMs !== undefined || timestamps || stream || lines > defaultLines ? [{ notice }] : [];
}
