import type { VerdictFields } from "../../live/rows";
import { verdictTones } from "../../live/task-states";
import { Since } from "./ago";
import { capitalize } from "./format";

/** Why an app, pod or job does not work yet, with the duration of each reason. For the top of its page. */
export function ReasonNotices({ row }: { row: VerdictFields }) {
  return reasonsOf(row).map(({ text, since }, index) => (
    <p key={index} class={`notice tone-${verdictTones[row.verdict]}`}>
      {capitalize(text)} {since && <Since time={since} />}
    </p>
  ));
}

/** The same in one line, for a table. */
export function ReasonLine({ row }: { row: VerdictFields }) {
  const text = reasonsOf(row)
    .map((reason) => reason.text)
    .join(", ");
  return text ? <small class={row.trouble ? "bad reason" : "reason"}>{capitalize(text)}</small> : null;
}

function reasonsOf({ reasons, trouble, since }: VerdictFields): NonNullable<VerdictFields["reasons"]> {
  return reasons ?? (trouble ? [{ text: trouble, since }] : []);
}

/** Sorts the workloads that need attention first. */
export const problemsFirst = (a: VerdictFields, b: VerdictFields): number =>
  Number(Boolean(b.trouble)) - Number(Boolean(a.trouble));
