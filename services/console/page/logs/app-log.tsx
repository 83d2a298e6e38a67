import { type LogMessage, logQuery, type Stream } from "@drover/lib/mesos/logs/entry";
import { useEffect, useState } from "preact/hooks";
import { idPath } from "../api";
import { Section } from "../components/page-parts";
import { subscribe } from "../subscribe";
import { LogView, maxLines, type Row, rowOf } from "./log-view";

/** Of each instance. */
const pastLines = 200;

/** The merged log of an app's instances, or of a pod's containers. */
export function AppLog({ id }: { id: string }) {
  const path = `log/${idPath(id)}`;
  const [stream, setStream] = useState<Stream>();
  const [rows, setRows] = useState<readonly Row[]>([]);
  useEffect(() => {
    let isReconnect = true;
    setRows([]);
    return subscribe(`${path}?${logQuery({ lines: pastLines, follow: true, stream })}&format=entries`, {
      // The server sends the last lines again.
      onOpen: () => {
        isReconnect = true;
      },
      onMessage: (received) => {
        const message = received as LogMessage;
        if ("result" in message || (Array.isArray(message) && message.length === 0)) return;
        const added = ("error" in message ? [{ notice: message.error }] : message).slice(-maxLines).map(rowOf);
        const replaces = isReconnect;
        isReconnect = false;
        setRows((known) => [...(replaces ? [] : known), ...added].slice(-maxLines));
      },
    });
  }, [path, stream]);
  return (
    <Section title="Log">
      <LogView label="Log" placeholder="No output yet." showsSources onStream={setStream} {...{ path, rows, stream }} />
    </Section>
  );
}
