import type { Context } from "@drover/lib/http/router";
import { ApiError } from "@drover/lib/marathon/model/api-error";
import type { MarathonEvent } from "@drover/lib/marathon/types";
import type { EventBus } from "../events/event-bus";

/** The interval of the blank lines that keep the stream alive. */
const keepAliveMs = 10_000;

/**
 * Streams events until the client disconnects. A client that falls too far behind is disconnected.
 * @param maxOutstanding `--event_stream_max_outstanding_messages`
 * @throws ApiError 406 if the client does not accept event streams
 */
export function streamEvents({ request, response, query }: Context, events: EventBus, maxOutstanding: number): void {
  const accept = request.headers.accept ?? "*/*";
  if (!/text\/event-stream|text\/\*|\*\/\*/.test(accept)) {
    throw new ApiError(406, "events are only served as text/event-stream: add it to the Accept header");
  }
  // The client disconnected while the request waited for a leader, so no close event will follow.
  if (response.destroyed) return;
  const types = new Set(query.getAll("event_type"));
  const isLight = query.get("plan-format") === "light";
  const remoteAddress = request.socket.remoteAddress ?? "";
  let outstanding = 0;
  response.writeHead(200, { "Content-Type": "text/event-stream", "Cache-Control": "no-cache", Connection: "close" });
  response.flushHeaders();
  const write = (event: MarathonEvent) => {
    if (types.size > 0 && !types.has(event.eventType)) return;
    outstanding++;
    if (outstanding > maxOutstanding) response.destroy();
    else response.write(sharedFrame(event, isLight), () => outstanding--);
  };
  const unsubscribe = events.subscribe(write);
  const keepAlive = setInterval(() => response.write("\r\n"), keepAliveMs);
  response.on("close", () => {
    unsubscribe();
    clearInterval(keepAlive);
    events.publish("event_stream_detached", { remoteAddress });
  });
  events.publish("event_stream_attached", { remoteAddress });
}

const frames = { light: new WeakMap<MarathonEvent, Buffer>(), full: new WeakMap<MarathonEvent, Buffer>() };

/** Serializes each event once, so that slow clients share one buffer. */
function sharedFrame(event: MarathonEvent, isLight: boolean): Buffer {
  const known = isLight ? frames.light : frames.full;
  const bytes = known.get(event) ?? Buffer.from(frame(isLight ? withLightPlan(event) : event));
  known.set(event, bytes);
  return bytes;
}

/** `plan-format=light`: deployments without the apps they change. */
function withLightPlan(event: MarathonEvent): MarathonEvent {
  if (typeof event.plan !== "object" || event.plan === null) return event;
  const { original: _original, target: _target, ...plan } = event.plan as Record<string, unknown>;
  return { ...event, plan };
}

/** The space after each colon is needed by marathon-lb. */
function frame(event: MarathonEvent): string {
  return `event: ${event.eventType}\r\ndata: ${JSON.stringify(event)}\r\n\r\n`;
}
