import type { ConnectionOptions } from "@drover/lib/marathon/connection";
import { EventStream } from "@drover/lib/marathon/event-stream";
import { eventRows } from "./event-rows";
import type { EventRow } from "./rows";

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
