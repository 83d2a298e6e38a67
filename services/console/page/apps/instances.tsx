import type { App, Task } from "@drover/lib/marathon/types";
import { useState } from "preact/hooks";
import { describeState, type Status } from "../../live/task-states";
import { Ago } from "../components/ago";
import { Badge } from "../components/badge";
import { Empty, Section } from "../components/page-parts";
import { SearchableTable } from "../components/searchable-table";
import { SlaveLink } from "../components/slave-link";
import { useCanWrite, useSlaveName, useTable } from "../live";
import { TaskShell } from "../terminal/task-shell";
import { describeCheck } from "./app-facts";

/** A task's status, and which health check it fails. */
function healthOf(
  { healthChecks }: App,
  { state, healthCheckResults: results = [] }: Task,
): Status & { cause?: string } {
  if (state !== "TASK_RUNNING" || healthChecks.length === 0) return describeState(state);
  const failed = results.find(({ alive }) => !alive);
  if (!failed)
    return results.length > 0 ? { label: "healthy", tone: "good" } : { label: "not yet healthy", tone: "warn" };
  // Results do not name their check, so they can be matched only when every check has one.
  const check = results.length === healthChecks.length ? healthChecks[results.indexOf(failed)] : undefined;
  const cause = `${check ? describeCheck(check) : "Health check"}: ${failed.lastFailureCause ?? "failed"}`;
  return { label: "unhealthy", tone: "bad", cause };
}

/** An app's current tasks, and a shell in one of them. */
export function Instances({ app }: { app: App }) {
  const { id, tasks = [], tasksRunning, tasksStaged } = app;
  const canWrite = useCanWrite();
  const slaves = useTable("slaves");
  const nameOf = useSlaveName();
  const total = tasksRunning + tasksStaged;
  const [shell, setShell] = useState<{ task: Task; openedAt: number }>();
  return (
    <Section title="Instances">
      {total > tasks.length && (
        <p class="hint">
          Showing {tasks.length} of {total}: the unhealthy and the newest.
        </p>
      )}
      {tasks.length === 0 ? (
        <Empty>No instance is running.</Empty>
      ) : (
        <SearchableTable
          items="instances"
          rows={tasks}
          textOf={(task) => `${nameOf(task.host)} ${task.host} ${task.id} ${healthOf(app, task).label}`}
          headings={["Slave", "Status", "Ports", "Started", ...(canWrite ? ["Shell"] : [])]}
        >
          {(task) => {
            const { cause, ...status } = healthOf(app, task);
            return (
              <tr key={task.id}>
                <th scope="row" title={task.id}>
                  <SlaveLink slave={slaves?.get(task.slaveId)} fallback={nameOf(task.host)} />
                </th>
                <td>
                  <Badge {...status} />
                  {cause && <small class="bad reason">{cause}</small>}
                </td>
                <td>{task.ports.join(", ") || "–"}</td>
                <td>
                  <Ago time={task.startedAt ?? task.stagedAt} />
                </td>
                {canWrite && (
                  <td>
                    <button
                      type="button"
                      class="link"
                      aria-label={`Open a shell on ${nameOf(task.host)}`}
                      disabled={task.state !== "TASK_RUNNING"}
                      onClick={() => setShell({ task, openedAt: Date.now() })}
                    >
                      Open
                    </button>
                  </td>
                )}
              </tr>
            );
          }}
        </SearchableTable>
      )}
      {shell && (
        <TaskShell
          key={shell.openedAt}
          app={id}
          task={shell.task.id}
          name={`${id.slice(1)} on ${nameOf(shell.task.host)}`}
          onClose={() => setShell(undefined)}
        />
      )}
    </Section>
  );
}
