import type { Load } from "../../live/rows";

const rounded = (value: number) => value.toLocaleString("en", { maximumFractionDigits: value < 1 ? 2 : 1 });

/** A usage meter. @param what the label for screen readers */
export function LoadBar({ load: { used, total }, unit, what }: { load: Load; unit: string; what: string }) {
  const text = `${rounded(used)} of ${rounded(total)} ${unit}`;
  return (
    <span class="load">
      <meter aria-label={what} value={used} max={total || 1} low={0.75 * total} high={0.9 * total} optimum={0} />
      <span>{text}</span>
    </span>
  );
}

export function sum(loads: readonly Load[]): Load {
  return {
    used: loads.reduce((all, { used }) => all + used, 0),
    total: loads.reduce((all, { total }) => all + total, 0),
  };
}

/** Converts MB to GB. */
export function inGb({ used, total }: Load): Load {
  return { used: used / 1024, total: total / 1024 };
}
