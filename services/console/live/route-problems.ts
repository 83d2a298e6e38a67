import type { RouteProblem } from "@drover/lib/marathon/route-problem";
import { httpRequest } from "../service-client";
import { Poller } from "./poller";
import type { EventRow } from "./rows";

const everyMs = 3_000;

type Listener = (problems: readonly RouteProblem[]) => void;

/** Routing errors from the route controllers. They are always polled, because each new error is logged as an event. */
export class RouteProblems {
  private readonly poller: Poller;
  private readonly listeners = new Set<Listener>();
  private known = new Map<string, RouteProblem>();

  constructor(
    private readonly edges: readonly string[],
    private readonly logEvents: (events: EventRow[]) => void,
  ) {
    this.poller = new Poller(() => this.read(), everyMs);
  }

  /** Sends the complete list now and after every change. @returns a function that unsubscribes */
  listen(listener: Listener): () => void {
    listener([...this.known.values()]);
    this.listeners.add(listener);
    this.poller.wake();
    return () => this.listeners.delete(listener);
  }

  end(): void {
    this.poller.end();
  }

  private async read(): Promise<void> {
    const responses = await Promise.all(this.edges.map((edge) => problemsAt(edge).catch(() => undefined)));
    if (responses.every((response) => response === undefined)) return;
    const previous = this.known;
    this.known = new Map(
      responses.flatMap((response) => response ?? []).map((one) => [`${one.appId} ${one.message}`, one]),
    );
    const added = [...this.known].filter(([key]) => !previous.has(key));
    if (added.length === 0 && this.known.size === previous.size) return;
    const time = new Date().toISOString();
    this.logEvents(added.map(([, { appId, message }]) => ({ time, app: appId, text: message, isBad: true })));
    for (const listener of this.listeners) listener([...this.known.values()]);
  }
}

/** Undefined if the route controller is out of sync with Marathon. */
async function problemsAt(edge: string): Promise<RouteProblem[] | undefined> {
  const { status, body } = await httpRequest(new URL("/health", edge), { timeoutMs: everyMs });
  return status === 200 ? JSON.parse(body).problems : undefined;
}
