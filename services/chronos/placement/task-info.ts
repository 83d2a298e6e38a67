import type { Job } from "@drover/lib/chronos/model/job";
import type { Run } from "@drover/lib/chronos/model/run";
import { type Confinement, isConfined, unprivilegedUser } from "@drover/lib/framework/confinement";
import { taskVariables } from "@drover/lib/mesos/task-variables";
import type { CommandInfo, Offer, Resource, TaskInfo } from "@drover/lib/mesos/types";
import { decimal } from "./constraints";
import { containerInfo } from "./container-info";

export interface Placement {
  job: Job;
  run: Run;
  offer: Offer;
  resources: Resource[];
}

/** @param secretsKey `--secrets_key` */
export function taskInfo(
  { job, run, offer, resources }: Placement,
  secretsKey?: string,
  confinement?: Confinement,
): TaskInfo {
  const environment = { variables: taskVariables(taskEnvironment(job, run, offer.hostname), secretsKey) };
  const container = job.container ? { container: containerInfo(job.container) } : {};
  const name = !job.container && isConfined(job.name, confinement) ? unprivilegedUser : job.runAsUser;
  const user = name === "" ? {} : { user: name };
  // Mesos rejects a launch whose timeout exceeds 64 bits of nanoseconds, which is 292 years.
  const hasTimeout = job.maxCompletionTime > 0 && job.maxCompletionTime < 9e9;
  return {
    name: `ChronosTask:${job.name}`,
    task_id: { value: run.taskId },
    agent_id: offer.agent_id,
    resources,
    ...(job.executor === ""
      ? { command: { ...commandOf(job, run), ...user, environment }, ...container }
      : {
          executor: {
            type: "CUSTOM",
            executor_id: { value: job.name },
            command: { value: job.executor, ...user, environment, ...fetched(job) },
            ...container,
          },
          data: Buffer.from(job.taskInfoData || `${job.executorFlags}|${job.command}`).toString("base64"),
        }),
    ...(hasTimeout ? { max_completion_time: { nanoseconds: job.maxCompletionTime * 1e9 } } : {}),
  };
}

/** Chronos' own variables take precedence over the job's. */
function taskEnvironment(job: Job, run: Run, host: string): Record<string, string> {
  return {
    ...Object.fromEntries(job.environmentVariables.map(({ name, value }) => [name, value])),
    mesos_task_id: run.taskId,
    MESOS_TASK_ID: run.taskId,
    CHRONOS_JOB_OWNER: job.owner,
    CHRONOS_JOB_NAME: job.name,
    HOST: host,
    CHRONOS_RESOURCE_MEM: decimal(job.mem),
    CHRONOS_RESOURCE_CPU: decimal(job.cpus),
    CHRONOS_RESOURCE_DISK: decimal(job.disk),
    CHRONOS_JOB_RUN_TIME: String(run.dueMs),
    CHRONOS_JOB_RUN_ATTEMPT: String(run.attempt),
  };
}

/**
 * A command that is a URL is fetched and run. With a shell, the arguments are appended to the command. Without one, the
 * command is the program, and its argv is the job's arguments followed by the run's.
 */
function commandOf(job: Job, run: Run): Omit<CommandInfo, "environment" | "user"> {
  const words = (run.arguments ?? "").replaceAll(";", "").split(/\s+/).filter(Boolean);
  if (!job.shell) {
    // A process takes its first argument as its own name; Docker passes all of them on.
    const needsName = !job.container && job.arguments.length === 0 && words.length > 0;
    const argv = [...(needsName ? [job.command] : job.arguments), ...words];
    return { shell: false, ...(job.command ? { value: job.command } : {}), arguments: argv, ...fetched(job) };
  }
  const given = (run.arguments ?? job.arguments.join(" ")).replaceAll(";", "");
  const command = given === "" ? job.command : `${job.command} ${given}`;
  if (/^(http|ftp)/.test(command)) {
    const file = command.slice(command.lastIndexOf("/"));
    return { shell: true, value: `".${file}"`, uris: [{ value: command, executable: true }] };
  }
  return { shell: command !== "", ...(command ? { value: command } : {}), ...fetched(job) };
}

function fetched({ fetch, uris }: Job): Pick<CommandInfo, "uris"> {
  const plain = uris.map((value) => ({ value, extract: true, executable: false, cache: false }));
  const detailed = fetch.map(({ uri, extract, executable, cache, output_file }) => ({
    ...{ value: uri, extract, executable, cache },
    ...(output_file === "" ? {} : { output_file }),
  }));
  const all = [...detailed, ...plain];
  return all.length > 0 ? { uris: all } : {};
}
