import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { type ChartsResponse, type Range, ranges } from "../../monitoring/types";
import { useFetch, useTicks } from "../components/fetch";
import { Empty } from "../components/page-parts";
import { LineChart } from "./line-chart";

const everyMs = 30_000;

/** The next page starts with the range that was chosen last. */
let lastRange: Range = "1h";

interface HistoryProps {
  /** `cluster`, `machine/<name>` or `app/<id>`, encoded for a URL. */
  of: string;
  /** Shown when monitoring is off. Default: nothing. */
  whenOff?: ComponentChildren;
}

/** Charts from Prometheus. */
export function History({ of, whenOff }: HistoryProps) {
  const [range, setRange] = useState(lastRange);
  const { value, error } = useFetch<ChartsResponse>(`charts/${of}?range=${range}`, useTicks(everyMs));
  if (value?.state === "off") return <>{whenOff}</>;
  if (!value && !error) return null;
  const choose = (chosen: Range) => {
    lastRange = chosen;
    setRange(chosen);
  };
  return (
    <section aria-label="History">
      <div class="history-header">
        <h2>History</h2>
        {(Object.keys(ranges) as Range[]).map((each) => (
          <button key={each} type="button" aria-pressed={each === range} onClick={() => choose(each)}>
            {each}
          </button>
        ))}
      </div>
      {error || !value ? (
        <p class="notice tone-warn">Cannot read the history: {error?.message}</p>
      ) : value.charts.length === 0 ? (
        <Empty>No data in this period.</Empty>
      ) : (
        <div class="columns">
          {value.charts.map((chart) => (
            <LineChart key={chart.title} chart={chart} start={value.start} step={value.step} />
          ))}
        </div>
      )}
    </section>
  );
}
