import type { MarathonEvent } from "@drover/lib/marathon/types";

export type EventListener = (event: MarathonEvent) => void;

/** Delivers events to all listeners, in order. */
export class EventBus {
  private readonly listeners = new Set<EventListener>();

  publish(eventType: string, fields: Record<string, unknown> = {}): void {
    const event = { eventType, timestamp: new Date().toISOString(), ...fields };
    for (const listener of [...this.listeners]) listener(event);
  }

  /** @returns a function that unsubscribes */
  subscribe(listener: EventListener): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }
}
