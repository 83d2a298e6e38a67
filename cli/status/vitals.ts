import type { Finding } from "../terminal/format";

/** What every service on a machine depends on, and none tells. */
export interface Vitals {
  /** By how much its clock is ahead of this computer's at least, in seconds; negative when behind. */
  aheadSeconds: number;
  /** Mount points that have next to no room, with the MB that are left. */
  fullDisks: Record<string, number>;
}

/** Prints the time, then a line for each local file system. */
export const askForVitals = "date +%s.%N; df --local -BM --output=size,avail,target 2>/dev/null || true";

/** Jobs start by the clock, and logs of several machines are read side by side. */
const mostSkewSeconds = 10;

/** A disk is full with less than both left. */
const least = { share: 0.05, mb: 1024 };

/** Where the system, containers and services write. */
const written = /^\/($|disk\/|var\/lib\/docker$)/;

/** Reads what {@link askForVitals} has printed at some moment between two times of this computer, in milliseconds. */
export function parseVitals(printed: string, askedMs: number, answeredMs: number): Vitals {
  const clockMs = Number.parseFloat(printed) * 1000;
  const nearestMs = Math.min(Math.max(clockMs, askedMs), answeredMs);
  const full = [...printed.matchAll(/^ *(\d+)M +(\d+)M (.+)$/gm)]
    .map(([, size, left, path = ""]) => ({ size: Number(size), left: Number(left), path }))
    .filter(({ size, left, path }) => written.test(path) && left < Math.min(size * least.share, least.mb));
  return {
    aheadSeconds: (clockMs - nearestMs) / 1000,
    fullDisks: Object.fromEntries(full.map(({ path, left }) => [path, left])),
  };
}

/** Clocks that are off and disks that are full; nothing while there are none. */
export function vitalsFindings(machines: readonly { hostname: string; vitals?: Vitals }[]): Finding[] {
  return machines.flatMap(({ hostname, vitals }) => {
    const { aheadSeconds = 0, fullDisks = {} } = vitals ?? {};
    const off = `${Math.abs(aheadSeconds).toFixed(0)} s ${aheadSeconds > 0 ? "ahead of" : "behind"}`;
    const clock = `${hostname} is ${off} this computer: does it reach a time server?`;
    return [
      ...(Math.abs(aheadSeconds) > mostSkewSeconds ? [{ what: "clock", ok: false, text: clock }] : []),
      ...Object.entries(fullDisks).map(([path, mb]) => ({
        what: "disk",
        ok: false,
        text: `${path} on ${hostname} is full, ${mb} MB are left: services go on by themselves once there is room`,
      })),
    ];
  });
}
