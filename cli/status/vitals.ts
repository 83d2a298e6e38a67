import type { Finding } from "../terminal/format";

/** A machine's clock and disk state. */
export interface Vitals {
  /** The least that its clock is ahead of the host's, in seconds; negative if behind. */
  aheadSeconds: number;
  /** The free MB of each full file system, by mount point. */
  fullDisks: Record<string, number>;
}

/** Prints the time, then a line for each local file system. */
export const vitalsCommand = "date +%s.%N; df --local -BM --output=size,avail,target 2>/dev/null || true";

/** Jobs start by the clock, and logs of several machines are read side by side. */
const maxSkewSeconds = 10;

/** A disk is full when its free space is below both. */
const least = { share: 0.05, mb: 1024 };

/** Where the system, containers and services write. */
const written = /^\/($|disk\/|var\/lib\/docker$)/;

/** Parses the output of {@link vitalsCommand}, which ran between the two times of the host. */
export function parseVitals(printed: string, startMs: number, endMs: number): Vitals {
  const clockMs = Number.parseFloat(printed) * 1000;
  const nearestMs = Math.min(Math.max(clockMs, startMs), endMs);
  const full = [...printed.matchAll(/^ *(\d+)M +(\d+)M (.+)$/gm)]
    .map(([, size, left, path = ""]) => ({ size: Number(size), left: Number(left), path }))
    .filter(({ size, left, path }) => written.test(path) && left < Math.min(size * least.share, least.mb));
  return {
    aheadSeconds: (clockMs - nearestMs) / 1000,
    fullDisks: Object.fromEntries(full.map(({ path, left }) => [path, left])),
  };
}

/** The findings for skewed clocks and full disks. */
export function vitalsFindings(machines: readonly { hostname: string; vitals?: Vitals }[]): Finding[] {
  return machines.flatMap(({ hostname, vitals }) => {
    const { aheadSeconds = 0, fullDisks = {} } = vitals ?? {};
    const off = `${Math.abs(aheadSeconds).toFixed(0)} s ${aheadSeconds > 0 ? "ahead of" : "behind"}`;
    const clock = `${hostname} is ${off} this host. Check that it can reach an NTP server`;
    return [
      ...(Math.abs(aheadSeconds) > maxSkewSeconds ? [{ what: "clock", ok: false, text: clock }] : []),
      ...Object.entries(fullDisks).map(([path, mb]) => ({
        what: "disk",
        ok: false,
        text: `${path} on ${hostname} is full (${mb} MB free). Services recover when space is freed`,
      })),
    ];
  });
}
