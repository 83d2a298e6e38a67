import { observeWaits } from "@drover/lib/waits";

const started = Date.now();
let saidAt = started;

/** The first column of a progress line. */
function elapsed(): string {
  return `[${((Date.now() - started) / 1000).toFixed(1).padStart(5)}s]`;
}

/** Prints a progress line. It goes to standard error, so that standard output carries only results. */
export function say(line: string): void {
  saidAt = Date.now();
  process.stderr.write(`${elapsed()} ${line}\n`);
}

/** A wait is reported once it has lasted `slowMs`, unless another line was printed within `quietMs`. */
const [slowMs, quietMs] = [2_000, 5_000];

const maxPeers = 5;

let reporter: NodeJS.Timeout | undefined;

/** From now on, prints which machines and services are slow to respond. */
export function reportWaits(): void {
  const waits = new Set<{ peer: string; sinceMs: number }>();
  observeWaits((peer) => {
    const wait = { peer, sinceMs: Date.now() };
    waits.add(wait);
    return () => void waits.delete(wait);
  });
  reporter = setInterval(() => {
    const slow = [...waits].filter(({ sinceMs }) => Date.now() - sinceMs >= slowMs);
    if (slow.length === 0 || Date.now() - saidAt < quietMs) return;
    const peers = [...new Set(slow.map(({ peer }) => peer))];
    say(
      `waiting for a response from ${peers.slice(0, maxPeers).join(", ")}${peers.length > maxPeers ? " and others" : ""}`,
    );
  }, 1_000).unref();
}

export function stopReportingWaits(): void {
  clearInterval(reporter);
  observeWaits(undefined);
}
