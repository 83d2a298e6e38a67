import { useEffect, useState } from "preact/hooks";
import type { EventRow } from "../../live/rows";
import { Timestamp } from "../components/ago";
import { capitalize } from "../components/format";
import { Empty, PageHeader } from "../components/page-parts";
import { SearchableTable } from "../components/searchable-table";
import { useSlaveName } from "../live";
import { linkToApp } from "../route";
import { subscribe } from "../subscribe";
import { TaskLink } from "../tasks/task-parts";

const maxEvents = 1_000;

interface NumberedEvent extends EventRow {
  number: number;
}

/** Follows the event log, newest first. */
function useEvents(): readonly NumberedEvent[] | undefined {
  const [events, setEvents] = useState<readonly NumberedEvent[]>();
  useEffect(() => {
    let number = 0;
    let isReconnect = true;
    return subscribe("events", {
      // The server sends all events again.
      onOpen: () => {
        isReconnect = true;
      },
      onMessage: (message) => {
        const added = (message as EventRow[]).map((event) => ({ ...event, number: number++ })).reverse();
        const replaces = isReconnect;
        isReconnect = false;
        setEvents((known = []) => [...added, ...(replaces ? [] : known)].slice(0, maxEvents));
      },
    });
  }, []);
  return events;
}

export function EventsPage() {
  const events = useEvents();
  const nameOf = useSlaveName();
  return (
    <>
      <PageHeader title="Events" />
      {events?.length ? (
        <SearchableTable
          items="events"
          rows={events}
          textOf={({ app = "", host = "", text }) => `${app} ${text} ${nameOf(host)}`}
          headings={["Time", "App", "Event", "Task"]}
        >
          {({ number, time, app, host = "", text, isBad, task, agentId }) => (
            <tr key={number}>
              <td>
                <Timestamp time={time} />
              </td>
              <th scope="row">{app ? <a href={linkToApp(app)}>{app.slice(1)}</a> : "–"}</th>
              <td class={isBad ? "wrap bad" : "wrap"}>{capitalize(text)}</td>
              <td class="nowrap">
                {nameOf(host) || "–"}
                {task && agentId && (
                  <>
                    /<TaskLink agentId={agentId} id={task} />
                  </>
                )}
              </td>
            </tr>
          )}
        </SearchableTable>
      ) : (
        <Empty>{events ? "No events since the console started." : "Loading…"}</Empty>
      )}
    </>
  );
}
