import { shortTaskId } from "@drover/lib/mesos/task-owner";
import type { TaskRow } from "../../tasks/task-row";
import { linkToApp, linkToJob, linkToTask } from "../route";

/** The name of a task's app, job, or pod and container. Other frameworks' tasks have their name in Mesos. */
export function ownerName({ app, container, job, name }: TaskRow): string {
  return `${app?.slice(1) ?? job ?? name}${container ? ` (${container})` : ""}`;
}

/** Links to the app, pod or job of a task. */
export function Owner({ task }: { task: TaskRow }) {
  const href = task.app ? linkToApp(task.app) : task.job && linkToJob(task.job);
  return href ? <a href={href}>{ownerName(task)}</a> : ownerName(task);
}

/** Links to a task's page with the id that prefixes its log lines. */
export function TaskLink({ agentId, id }: Pick<TaskRow, "agentId" | "id">) {
  return (
    <a class="task-link" href={linkToTask(agentId, id)} title={id}>
      <code>{shortTaskId(id)}</code>
    </a>
  );
}
