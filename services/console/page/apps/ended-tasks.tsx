import type { AppRow } from "../../live/rows";
import { describeState } from "../../live/task-states";
import type { TaskRow } from "../../tasks/task-row";
import { idPath } from "../api";
import { When } from "../components/ago";
import { Badge } from "../components/badge";
import { useFetch, useTicks } from "../components/fetch";
import { Section } from "../components/page-parts";
import { SlaveLink } from "../components/slave-link";
import { Table } from "../components/table";
import { useTable } from "../live";
import { OutputRow } from "../logs/output-row";
import { TaskLink } from "../tasks/task-parts";

/** The lookup is expensive for Mesos, and a crashing app emits many events. */
const minPauseMs = 2_000;

/** The master lists a task as ended only some time after Marathon's event, so the list is also polled. */
const everyMs = 10_000;

/** An app's most recently ended tasks, with the reason and the output of each. */
export function EndedTasks({ row }: { row: AppRow }) {
  const version = `${row.lastEventAt} ${useTicks(everyMs)}`;
  const { value: tasks = [], error } = useFetch<TaskRow[]>(`ended-tasks/${idPath(row.id)}`, version, minPauseMs);
  const slaves = useTable("slaves");
  if (tasks.length === 0 && !error) return null;
  return (
    <Section title="Ended tasks">
      {error && <p class="error">{error.message}</p>}
      <Table label="ended tasks" headings={["Task", "Status", "Reason", "Ended", "Output"]}>
        {tasks.map((task) => (
          <OutputRow key={task.id} task={task}>
            <th scope="row">
              <SlaveLink slave={slaves?.get(task.agentId)} />/<TaskLink {...task} />{" "}
              {task.container && <small>{task.container}</small>}
            </th>
            <td>
              <Badge {...describeState(task.state)} />
            </td>
            <td class="wrap">{task.reason ?? "–"}</td>
            <td>{task.endedAt ? <When time={task.endedAt} /> : "–"}</td>
          </OutputRow>
        ))}
      </Table>
    </Section>
  );
}
