import type { AppRow } from "../../live/rows";
import type { Status, Tone } from "../../live/task-states";

/** "2 of 3 healthy": green when complete, red when failing with no instance up, and amber in between. */
export function appStatus({ instances, up, isChecked, trouble }: AppRow): Status {
  if (instances === 0 && up === 0) return { label: "suspended", tone: "neutral" };
  const degraded: Tone = trouble && up === 0 ? "bad" : "warn";
  const label = `${up} of ${instances} ${isChecked ? "healthy" : "running"}`;
  return { label, tone: trouble || up < instances ? degraded : "good" };
}

/** The app's problem, without the instance count that the status already shows. */
export function reasonOf(app: AppRow): string | undefined {
  return app.trouble?.replace(new RegExp(`^${appStatus(app).label}(: )?`), "");
}
