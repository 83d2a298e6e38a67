import { formatBytes } from "@drover/lib/backup/format-bytes";
import type { Series, Unit } from "../../monitoring/types";

const number = new Intl.NumberFormat("en", { maximumSignificantDigits: 3 });

export function formatValue(value: number | null | undefined, unit: Unit): string {
  if (value === null || value === undefined) return "no data";
  if (unit === "bytes") return formatBytes(Math.round(value)).replace(".0 ", " ");
  if (unit === "count") return value.toLocaleString("en");
  return number.format(Number(value.toFixed(3))) + { cores: " CPUs", percent: "%", perSecond: "/s" }[unit];
}

export function peakOf({ values }: Series): number {
  return Math.max(...values.map((value) => value ?? 0));
}

/** The top of the axis: a round number above the peak, whose half is round too. */
export function axisTop(peak: number, unit: Unit): number {
  if (unit === "percent") return 100;
  const least = Math.max(peak * 1.02, { bytes: 2 ** 20, count: 2, cores: 0.01, perSecond: 0.1 }[unit]);
  const base = unit === "bytes" ? 2 : 10;
  const magnitude = base ** Math.floor(Math.log(least) / Math.log(base));
  const factors = unit === "bytes" ? [1, 1.5, 2] : [1, 2, 4, 6, 8, 10];
  return magnitude * (factors.find((factor) => factor * magnitude >= least) ?? base);
}

/** An SVG path with the value's index as x, and y from 100 (zero) to 0 (`top`). Missing values leave gaps. */
export function linePath(values: Series["values"], top: number): string {
  return values
    .map((value, index) => {
      if (value === null) return "";
      const point = `${index},${Number((100 - (100 * value) / top).toFixed(1))}`;
      // `h0` draws a dot for a value without neighbours.
      return (values[index - 1] ?? null) === null ? `M${point}h0` : `L${point}`;
    })
    .join("");
}
