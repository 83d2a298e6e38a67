/** `GET /api/alerts`. Field names are public API. */
export interface AlertsResponse {
  /** `off` without `drover:monitoring`. */
  state: "ok" | "off";
  /** Critical alerts come first, and silenced ones last. */
  alerts: Alert[];
}

export interface Alert {
  name: string;
  /** `critical` or `warning` for Drover's own rules. */
  severity: string;
  summary: string;
  description: string;
  /** ISO 8601. */
  since: string;
  runbookUrl?: string;
  labels: Record<string, string>;
  /** Silenced or inhibited in Alertmanager, so it notifies nobody. */
  silenced: boolean;
}

/** The periods that charts can show, in seconds. */
export const ranges = { "1h": 3_600, "6h": 21_600, "24h": 86_400, "7d": 604_800 };

export type Range = keyof typeof ranges;

/** `GET /api/charts/…`. Charts and series without any data are omitted. */
export interface ChartsResponse {
  state: "ok" | "off";
  /** The time of the first value, in Unix seconds. */
  start: number;
  /** Seconds between two values. */
  step: number;
  charts: Chart[];
}

export type Unit = "cores" | "bytes" | "percent" | "count" | "perSecond";

export interface Chart {
  title: string;
  unit: Unit;
  series: Series[];
}

export interface Series {
  name: string;
  /** null where there is no sample. */
  values: (number | null)[];
}
