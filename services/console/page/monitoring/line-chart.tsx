import { useState } from "preact/hooks";
import type { Chart } from "../../monitoring/types";
import { axisTop, formatValue, linePath, peakOf } from "./chart-scale";

const clock = new Intl.DateTimeFormat("en-GB", { timeStyle: "short" });
const dayAndClock = new Intl.DateTimeFormat("en-GB", {
  day: "numeric",
  month: "short",
  hour: "2-digit",
  minute: "2-digit",
});

interface LineChartProps {
  chart: Chart;
  /** In Unix seconds. */
  start: number;
  step: number;
}

/**
 * Lines differ in their dashes as well as their colour. An invisible slider covers them, so that the pointer, the arrow
 * keys and screen readers can all read the values at any time.
 */
export function LineChart({ chart: { title, unit, series }, start, step }: LineChartProps) {
  const [selected, setSelected] = useState<number>();
  const last = (series[0]?.values.length ?? 1) - 1;
  const index = selected ?? last;
  const top = axisTop(Math.max(...series.map(peakOf)), unit);
  const timeAt = (at: number) => (last * step >= 86_400 ? dayAndClock : clock).format((start + at * step) * 1000);
  const readings = series.map(({ name, values }) => `${name} ${formatValue(values[index], unit)}`);
  const peaks = series.map((each) => `${each.name} ${formatValue(peakOf(each), unit)}`);
  return (
    <figure class="chart card" aria-label={title}>
      <figcaption>
        <b>{title}</b> <small>{selected === undefined ? "now" : timeAt(index)}</small>
      </figcaption>
      <div class="chart-y" aria-hidden="true">
        {[top, top / 2, 0].map((value) => (
          <span key={value}>{value === 0 ? 0 : formatValue(value, unit).replace(" CPUs", "")}</span>
        ))}
      </div>
      <div class="chart-area">
        <svg
          viewBox={`0 0 ${last} 100`}
          preserveAspectRatio="none"
          role="img"
          aria-label={`Peaks: ${peaks.join(", ")}`}
        >
          <path class="grid" d={`M0,0H${last}M0,50H${last}M0,100H${last}`} />
          {series.map(({ name, values }, number) => (
            <path key={name} class={`line-${number}`} d={linePath(values, top)} />
          ))}
          {selected !== undefined && <path class="cursor" d={`M${index},0V100`} />}
        </svg>
        <input
          type="range"
          max={last}
          value={index}
          aria-label={`${title}: time`}
          aria-valuetext={`${timeAt(index)}: ${readings.join(", ")}`}
          onInput={({ currentTarget }) => setSelected(currentTarget.valueAsNumber)}
          onPointerMove={({ offsetX, currentTarget }) =>
            setSelected(Math.round(last * Math.min(1, Math.max(0, offsetX / currentTarget.clientWidth))))
          }
          onPointerLeave={() => setSelected(undefined)}
          onBlur={() => setSelected(undefined)}
        />
      </div>
      <div class="chart-x" aria-hidden="true">
        {[0, last / 2, last].map((at) => (
          <span key={at}>{timeAt(at)}</span>
        ))}
      </div>
      <ul class="plain legend">
        {series.map(({ name, values }, number) => (
          <li key={name}>
            <svg viewBox="0 0 20 4" aria-hidden="true">
              <path class={`line-${number}`} d="M1,2H19" />
            </svg>{" "}
            {name} <b>{formatValue(values[index], unit)}</b>
          </li>
        ))}
      </ul>
    </figure>
  );
}
