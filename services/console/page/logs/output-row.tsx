import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { TaskRow } from "../../tasks/task-row";
import { TaskOutput } from "./task-output";

interface OutputRowProps {
  task: TaskRow | undefined;
  /** Whether the output is shown until the user hides it. */
  opensByDefault?: boolean;
  /** The cells before the last one. */
  children: ComponentChildren[];
}

/** A table row whose last cell expands the task's output below it. */
export function OutputRow({ task, opensByDefault = false, children }: OutputRowProps) {
  const [choice, setChoice] = useState<boolean>();
  const isOpen = choice ?? opensByDefault;
  return (
    <>
      <tr>
        {children}
        <td class="nowrap">
          {task ? (
            <button type="button" class="link" aria-expanded={isOpen} onClick={() => setChoice(!isOpen)}>
              {isOpen ? "Hide" : "Show"}
            </button>
          ) : (
            "–"
          )}
        </td>
      </tr>
      {task && isOpen && (
        <tr class="expanded">
          <td colSpan={children.length + 1}>
            <TaskOutput task={task} />
          </td>
        </tr>
      )}
    </>
  );
}
