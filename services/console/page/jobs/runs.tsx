import type { RunState } from "@drover/lib/chronos/job-status";
import type { JobRow } from "../../live/rows";
import type { Status } from "../../live/task-states";
import type { JobRun } from "../../tasks/task-row";
import { When } from "../components/ago";
import { Badge } from "../components/badge";
import { useFetch, useTicks } from "../components/fetch";
import { Empty, Section } from "../components/page-parts";
import { SlaveLink } from "../components/slave-link";
import { Table } from "../components/table";
import { useTable } from "../live";
import { OutputRow } from "../logs/output-row";
import { TaskLink } from "../tasks/task-parts";

/** A short attempt that is retried changes nothing in the job's row, so the runs are also polled. */
const everyMs = 5_000;

const results: Record<JobRun["status"], Status> = {
  Running: { label: "running", tone: "good" },
  Success: { label: "succeeded", tone: "good" },
  Fail: { label: "failed", tone: "bad" },
};

/** Chronos' statistics count these as running or failed. */
const finerResults: Partial<Record<RunState, Status>> = {
  starting: { label: "starting", tone: "warn" },
  stopping: { label: "stopping", tone: "warn" },
  stopped: { label: "stopped", tone: "neutral" },
};

/** A job's recent runs. If the last one failed, its output is open. */
export function Runs({ job, path }: { job: JobRow; path: string }) {
  const { value: runs, error } = useFetch<JobRun[]>(path, `${JSON.stringify(job)} ${useTicks(everyMs)}`);
  const slaves = useTable("slaves");
  return (
    <Section title="Recent runs">
      {error && <p class="error">{error.message}</p>}
      {runs?.length ? (
        <Table label="runs" headings={["Started", "Result", "Duration", "Task", "Output"]}>
          {runs.map(({ taskId, slaveId, startedAt, duration, status, state, message, task }, index) => (
            <OutputRow key={taskId} task={task} opensByDefault={index === 0 && status === "Fail"}>
              <th scope="row">{startedAt ? <When time={startedAt} /> : "never"}</th>
              <td>
                <Badge {...((state && finerResults[state]) ?? results[status])} />
                {status === "Fail" && (
                  <small class={state === "stopped" ? "reason" : "bad reason"}>{task?.reason ?? message}</small>
                )}
              </td>
              <td>{duration ?? "–"}</td>
              <td>
                <SlaveLink slave={slaves?.get(slaveId)} />/<TaskLink agentId={slaveId} id={taskId} />
              </td>
            </OutputRow>
          ))}
        </Table>
      ) : (
        <Empty>{runs ? "No runs yet." : "Loading…"}</Empty>
      )}
    </Section>
  );
}
