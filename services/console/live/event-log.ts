import type { ConnectionOptions } from "@drover/lib/marathon/connection";
import { EventStream } from "@drover/lib/marathon/event-stream";
import type { MarathonEvent } from "@drover/lib/marathon/types";
import { appsOf } from "./marathon-watch";
import type { EventRow } from "./rows";
import { describeState } from "./task-states";

/** The text for each event type. Other types are of no use to operators. */
const formats: Record<string, (event: Record<string, string>) => { text: string; isBad?: boolean } | undefined> = {
  status_update_event: ({ taskStatus = "", message }) => {
    const { label, tone } = describeState(taskStatus);
    return { text: `Task ${label}${message ? `: ${message}` : ""}`, isBad: tone === "bad" };
  },
  health_status_changed_event: ({ alive }) =>
    alive ? { text: "Health check passed" } : { text: "Health check failed", isBad: true },
  readiness_changed_event: ({ ready }) => (ready ? { text: "Readiness check passed" } : undefined),
  unhealthy_instance_kill_event: ({ reason }) => ({ text: `Replacing an unhealthy instance: ${reason}`, isBad: true }),
  api_post_event: () => ({ text: "Definition changed" }),
  deployment_info: () => ({ text: "Deployment step started" }),
  deployment_success: () => ({ text: "Deployment finished" }),
  deployment_failed: ({ reason }) => ({ text: `Deployment failed${reason ? `: ${reason}` : ""}`, isBad: true }),
  canary_changed_event: ({ state }) => ({ text: `Canary ${state}`, isBad: state === "failed" }),
  app_terminated_event: () => ({ text: "App removed" }),
  scheduler_disconnected_event: () => ({ text: "Marathon disconnected from the Mesos master", isBad: true }),
};

const maxEvents = 1_000;

type Listener = (events: readonly EventRow[]) => void;

/** Recent app events. Marathon stores none, so the log stays subscribed even when no browser is connected. */
export class EventLog {
  private readonly stream: EventStream;
  private readonly listeners = new Set<Listener>();
  private events: EventRow[] = [];

  constructor(marathon: ConnectionOptions) {
    this.stream = new EventStream(
      { ...marathon, isLight: true },
      {
        onConnected: () => {},
        onEvent: (event) => this.add(eventRows(event)),
        // The stream reconnects by itself, and the services table reports the outage.
        onDisconnected: () => {},
      },
    );
  }

  /** Sends the stored events, oldest first, and then each new one. @returns a function that unsubscribes */
  listen(listener: Listener): () => void {
    listener(this.events);
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** A task's stored events, oldest first. */
  ofTask(id: string): EventRow[] {
    return this.events.filter(({ task }) => task === id);
  }

  end(): void {
    this.stream.close();
  }

  add(rows: EventRow[]): void {
    if (rows.length === 0) return;
    this.events = [...this.events, ...rows].slice(-maxEvents);
    for (const listener of this.listeners) listener(rows);
  }
}

/** Converts a Marathon event to one row for each affected app. */
function eventRows(event: MarathonEvent): EventRow[] {
  const fields = event as unknown as Record<string, string>;
  const formatted = formats[event.eventType]?.(fields);
  if (!formatted) return [];
  const { host, taskId: task, slaveId: agentId, taskStatus: taskState, stagedAt } = fields;
  const row = { time: event.timestamp, host, task, agentId, taskState, stagedAt, isBad: false, ...formatted };
  const apps = appsOf(event);
  return apps.length === 0 ? [row] : apps.map((app) => ({ ...row, app }));
}
