import { jobDefaults, jobSchema, type PostedJob } from "../../chronos/job-schema";
import { hasParents } from "../../chronos/model/job";
import { type Note, noteIf } from "../problem";
import type { Workload } from "../workloads";
import { lintTask, listed, type Task } from "./task";

const schema = jobSchema(jobDefaults);

/** Chronos sets these after the job's own variables. */
const ownVariables = /^(HOST|MESOS_TASK_ID|CHRONOS_(JOB_(OWNER|NAME|RUN_TIME|RUN_ATTEMPT)|RESOURCE_(MEM|CPU|DISK)))$/;

export function lintJob({ value }: Workload): Note[] {
  const job = schema.safeParse(value).data;
  if (!job) return [];
  const lastIndex = new Map(job.environmentVariables.map(({ name }, index) => [name, index]));
  return [
    ...(["schedule", "scheduleTimeZone"] as const).flatMap((name) =>
      noteIf(hasParents(job) && job[name], [name], "is ignored, because the job has parents"),
    ),
    ...noteIf(
      !hasParents(job) && job.schedule === undefined,
      ["schedule"],
      'is missing, so the job runs once, right away. If that is intended, write "R1//PT24H"',
    ),
    ...(["cpus", "mem"] as const).flatMap((name) => noteIf(value[name] === 0, [name], "0 is replaced by the default")),
    ...(["retries", "maxCompletionTime"] as const).flatMap((name) =>
      noteIf(Number(value[name] ?? 0) % 1 > 0, [name], `is rounded down to ${job[name]}`),
    ),
    ...(["executorFlags", "taskInfoData"] as const).flatMap((name) =>
      noteIf(job[name] && !job.executor, [name], "is ignored without an executor"),
    ),
    ...listed(job.environmentVariables, "environmentVariables").flatMap(([{ name }, path], index) => [
      ...noteIf(ownVariables.test(name), path, `is ignored, because Chronos sets ${name}`),
      ...noteIf(lastIndex.get(name) !== index, path, `is ignored, because ${name} is set again below`),
    ]),
    ...(job.executor ? [] : commandNotes(job)),
    ...containerNotes(job),
    ...lintTask(taskOf(job)),
  ];
}

function commandNotes({ command, shell, arguments: args, container }: PostedJob): Note[] {
  return [
    ...noteIf(!command.trim() && args.length === 0 && !container, ["command"], "is missing, and there is no image"),
    ...noteIf(
      shell && /^(http|ftp)(?!s?:\/\/)/.test(command),
      ["command"],
      "is taken for a URL, because it starts with http or ftp. Put exec before it",
    ),
    ...noteIf(
      !shell && !container && /\s/.test(command),
      ["command"],
      'is taken for one file name, because of "shell": false. Move the other words to arguments',
    ),
    ...listed(args, "arguments").flatMap(([text, path]) =>
      noteIf(shell && text.includes(";"), path, "loses its semicolons. Move it into command"),
    ),
  ];
}

function containerNotes({ container, runAsUser }: PostedJob): Note[] {
  if (!container) return [];
  const { network, networkName, networkInfos, volumes, parameters } = container;
  const isNamed = Boolean(networkName) || networkInfos.length > 0;
  const isIgnoredUser = !["", "root"].includes(runAsUser) && !parameters.some(({ key }) => key === "user");
  return [
    ...noteIf(isIgnoredUser, ["runAsUser"], "does not apply inside a container. Use the Docker parameter user"),
    ...noteIf(network === "USER" && !isNamed, ["container", "network"], "USER needs a networkName"),
    ...noteIf(
      network !== "USER" && isNamed,
      ["container", networkName ? "networkName" : "networkInfos"],
      'is ignored without "network": "USER"',
    ),
    ...listed(networkInfos, "container", "networkInfos").flatMap(([{ portMappings }, path]) =>
      noteIf(portMappings.length > 0, [...path, "portMappings"], "cannot work, because a job gets no host ports"),
    ),
    ...listed(volumes, "container", "volumes").flatMap(([{ hostPath, external }, path]) => [
      ...noteIf(hostPath && external, [...path, "hostPath"], "is ignored for this kind of volume"),
      ...noteIf(
        !hostPath && !external,
        path,
        "has neither hostPath nor external, so each run starts with an empty one",
      ),
    ]),
  ];
}

function taskOf(job: PostedJob): Task {
  const { command, shell, container, fetch, uris } = job;
  const args = listed(job.arguments, "arguments").map(([text, path]) => ({ path, text }));
  return {
    image: container && { path: ["container", "image"], text: container.image },
    // A shell gets the arguments as part of its command.
    script: shell ? { path: ["command"], text: [command, ...job.arguments].join(" ") } : undefined,
    args: shell ? [] : args,
    variables: listed(job.environmentVariables, "environmentVariables").map(([{ name, value }, path]) => {
      return { name, path, text: value };
    }),
    mounts: listed(container?.volumes, "container", "volumes").map(([volume, path]) => ({
      path,
      source: volume.external ? undefined : volume.hostPath,
      target: volume.containerPath,
      isWritable: volume.mode !== "RO",
    })),
    downloads: [
      ...listed(uris, "uris").map(([text, path]) => ({ path, text })),
      ...listed(fetch, "fetch").map(([{ uri, output_file }, path]) => ({ path, text: uri, destination: output_file })),
    ],
    parameters: listed(container?.parameters, "container", "parameters").map(([each, path]) => ({ ...each, path })),
    memory: { path: ["mem"], mb: job.mem },
  };
}
