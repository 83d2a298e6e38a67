/** The size of Dropwizard's uniform reservoir. */
const sampleSize = 1028;

/** Uses Dropwizard's field names. */
export interface Histogram {
  count: number;
  max: number;
  mean: number;
  min: number;
  p50: number;
  p75: number;
  p95: number;
  p98: number;
  p99: number;
  p999: number;
  stddev: number;
}

interface Entry {
  samples: number[];
  seen: number;
  successes: number;
  failures: number;
}

/** The durations, measured from the due time, and outcomes of runs since this instance became leader. */
export class Statistics {
  private readonly entries = new Map<string, Entry>();

  succeeded(name: string, tookMs: number): void {
    const entry = this.entryOf(name);
    entry.successes++;
    entry.seen++;
    if (entry.samples.length < sampleSize) entry.samples.push(tookMs);
    else {
      const position = Math.floor(Math.random() * entry.seen);
      if (position < sampleSize) entry.samples[position] = tookMs;
    }
  }

  failed(name: string): void {
    this.entryOf(name).failures++;
  }

  forget(name: string): void {
    this.entries.delete(name);
  }

  /** All zero for a job that has not run yet. Milliseconds. */
  histogram(name: string): Histogram {
    const sorted = [...(this.entries.get(name)?.samples ?? [])].sort((a, b) => a - b);
    const mean = average(sorted);
    return {
      count: sorted.length,
      max: sorted.at(-1) ?? 0,
      mean,
      min: sorted[0] ?? 0,
      p50: percentile(sorted, 0.5),
      p75: percentile(sorted, 0.75),
      p95: percentile(sorted, 0.95),
      p98: percentile(sorted, 0.98),
      p99: percentile(sorted, 0.99),
      p999: percentile(sorted, 0.999),
      stddev: Math.sqrt(average(sorted.map((value) => (value - mean) ** 2))),
    };
  }

  counts(): { name: string; successes: number; failures: number }[] {
    return [...this.entries].map(([name, { successes, failures }]) => ({ name, successes, failures }));
  }

  private entryOf(name: string): Entry {
    const entry = this.entries.get(name) ?? { samples: [], seen: 0, successes: 0, failures: 0 };
    this.entries.set(name, entry);
    return entry;
  }
}

function average(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / Math.max(1, values.length);
}

/** Interpolates between neighbours, as Dropwizard does. */
function percentile(sorted: readonly number[], quantile: number): number {
  const [first = 0] = sorted;
  const last = sorted.at(-1) ?? 0;
  const position = quantile * (sorted.length + 1);
  if (position < 1) return first;
  if (position >= sorted.length) return last;
  const lower = sorted[Math.floor(position) - 1] ?? first;
  const upper = sorted[Math.floor(position)] ?? last;
  return lower + (position - Math.floor(position)) * (upper - lower);
}
