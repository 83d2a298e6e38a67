import { describeState } from "../../live/task-states";
import type { TaskDetails, TimelineStep } from "../../tasks/task-row";
import { Ago, Timestamp } from "../components/ago";
import { Badge } from "../components/badge";
import { useFetch, useTicks } from "../components/fetch";
import { formatResources } from "../components/format";
import { Empty, Facts, PageHeader, Section } from "../components/page-parts";
import { SlaveLink } from "../components/slave-link";
import { formatElapsed } from "../components/time";
import { useTable } from "../live";
import { TaskOutput } from "../logs/task-output";
import { usageFacts, useTaskUsage } from "../usage/usage-parts";
import { Sandbox } from "./sandbox";
import { Owner, ownerName } from "./task-parts";

const everyMs = 3_000;

/** One running or ended task. @param name `<agent id>/<task id>` */
export function TaskPage({ name }: { name: string }) {
  const [agentId = "", id = ""] = name.split("/");
  const path = `slaves/${encodeURIComponent(agentId)}/tasks/${encodeURIComponent(id)}`;
  const { value: task, error } = useFetch<TaskDetails>(path, useTicks(everyMs));
  const usage = useTaskUsage(agentId, id);
  const slave = useTable("slaves")?.get(agentId);
  return (
    <>
      <PageHeader
        title={task ? `Task of ${ownerName(task)}` : "Task"}
        status={task && !error && <Badge {...describeState(task.state)} />}
      />
      {error ? <p class="notice tone-bad">{error.message}</p> : !task && <Empty>Loading…</Empty>}
      {task && (
        <>
          <Facts
            facts={{
              "Belongs to": <Owner task={task} />,
              Slave: <SlaveLink slave={slave} />,
              Image: task.image && <code>{task.image}</code>,
              Requested: formatResources(task.cpus, task.memMb),
              ...usageFacts(usage),
              "Task id": <code>{task.id}</code>,
            }}
          />
          <Timeline steps={task.timeline} />
          <Section title="Output">
            <TaskOutput task={task} />
          </Section>
          <Sandbox taskPath={path} start={task.container ? `tasks/${task.id}` : ""} state={task.state} />
        </>
      )}
    </>
  );
}

function Timeline({ steps }: { steps: readonly TimelineStep[] }) {
  return (
    <Section title="Timeline">
      <ol class="card timeline">
        {steps.map(({ time, text, tone, until, isOngoing }) => (
          <li key={`${time} ${text}`} class={`tone-${tone}`}>
            <span class="hint">{time ? <Timestamp time={time} /> : "time unknown"}</span>
            <span class={tone === "bad" ? "wrap bad" : "wrap"}>
              {text}{" "}
              <small class="nowrap">
                {time && until && `for ${formatElapsed(Date.parse(until) - Date.parse(time))}`}
                {isOngoing && time && (
                  <>
                    for <Ago time={time} asDuration />
                  </>
                )}
                {isOngoing && (time ? " so far" : "in progress")}
              </small>
            </span>
          </li>
        ))}
      </ol>
    </Section>
  );
}
