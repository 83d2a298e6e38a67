import type { Status } from "../../live/task-states";

/** A coloured status. The label carries the meaning too, so colour is never the only signal. */
export function Badge({ label, tone }: Status) {
  return <span class={`badge tone-${tone}`}>{label}</span>;
}
