import type { AppRow } from "../../live/rows";
import { type Status, verdictTones } from "../../live/task-states";

/** The verdict of an app or a pod: "3 of 3 healthy" only if it works, and otherwise "failing, 1 of 3 up" or "waiting". */
export function appStatus({ instances, up, isChecked, verdict }: AppRow): Status {
  const tone = verdictTones[verdict];
  if (verdict === "healthy") return { label: `${up} of ${instances} ${isChecked ? "healthy" : "running"}`, tone };
  if (verdict === "stopped") return { label: "suspended", tone };
  return { label: up < instances ? `${verdict}, ${up} of ${instances} up` : verdict, tone };
}
