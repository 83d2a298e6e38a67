import { ServerSentEventParser } from "@drover/lib/marathon/server-sent-events";
import { type LogEntry, type LogMessage, logQuery, type Stream } from "@drover/lib/mesos/logs/entry";
import { useEffect, useState } from "preact/hooks";
import type { TaskRow } from "../../tasks/task-row";
import { fetchText } from "../api";
import { LogView, maxLines, type Row, rowOf } from "./log-view";

/** The last lines of a task's output. They are read again when its state changes. */
export function TaskOutput({ task: { outputPath, state } }: { task: Pick<TaskRow, "outputPath" | "state"> }) {
  const path = `${outputPath}/log`;
  const [stream, setStream] = useState<Stream>();
  const [result, setResult] = useState({ rows: [] as Row[], placeholder: "Loading…" });
  useEffect(() => {
    let isCurrent = true;
    void fetchText("GET", `${path}?${logQuery({ lines: maxLines, follow: false, stream })}&format=entries`)
      .then(
        (text) => ({ rows: entriesIn(text).map(rowOf), placeholder: "No output." }),
        (error: Error) => ({ rows: [], placeholder: error.message }),
      )
      .then((next) => isCurrent && setResult(next));
    return () => {
      isCurrent = false;
    };
  }, [path, stream, state]);
  return (
    <div class="task-output">
      <LogView label="Output" onStream={setStream} {...{ path, stream, ...result }} />
    </div>
  );
}

function entriesIn(events: string): LogEntry[] {
  return new ServerSentEventParser().push(events).flatMap(({ data }) => {
    const message = JSON.parse(data) as LogMessage;
    if ("result" in message) return [];
    return "error" in message ? [{ notice: message.error }] : message;
  });
}
