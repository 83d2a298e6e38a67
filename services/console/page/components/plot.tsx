const number = new Intl.NumberFormat("en", { maximumSignificantDigits: 3 });

/** How many samples a plot shows, with the newest on the right. */
export const plottedValues = 60;

const height = 40;

interface PlotProps {
  /** The unit, such as "requests/s". */
  label: string;
  values: readonly number[];
}

/** A sparkline with the latest and the peak value. */
export function Plot({ label, values }: PlotProps) {
  const peak = Math.max(...values, 0);
  const first = plottedValues - values.length;
  const points = values.map((value, index) => `${first + index},${height - 1 - (value / (peak || 1)) * (height - 2)}`);
  return (
    <figure class="plot card">
      <figcaption>
        <b>{number.format(values.at(-1) ?? 0)}</b> {label} <small>peak {number.format(peak)}</small>
      </figcaption>
      <svg viewBox={`0 0 ${plottedValues - 1} ${height}`} preserveAspectRatio="none" aria-hidden="true">
        <polyline points={points.join(" ")} />
      </svg>
    </figure>
  );
}
