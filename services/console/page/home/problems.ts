import type { AppRow, BackupRow, JobRow, LostSlaveRow, ServiceRow, SlaveRow } from "../../live/rows";
import type { Tone } from "../../live/task-states";
import { appStatus } from "../apps/app-status";
import { capitalize } from "../components/format";
import { lastRun } from "../jobs/job-status";
import { serviceName, serviceStatus, slaveStatuses } from "../machines/status";
import { linkToApp, linkToJob, linkToMachine } from "../route";

/** Something that needs an operator's attention. */
export interface Problem {
  subject: string;
  text: string;
  tone: Tone;
  /** ISO 8601, if known. */
  since?: string;
  /** The page with the details. */
  link: string;
}

export interface ClusterState {
  services: readonly ServiceRow[];
  /** Undefined until Mesos has responded. */
  slaves: readonly SlaveRow[] | undefined;
  lostSlaves: readonly LostSlaveRow[];
  apps: readonly AppRow[];
  jobs: readonly JobRow[];
  backups?: BackupRow;
}

/** The impact of having no leader. */
const impacts: Record<string, string> = {
  zookeeper: "Mesos, Marathon and Chronos cannot elect leaders either",
  mesos: "No task can start",
  marathon: "Apps cannot be changed, and failed tasks are not replaced",
  chronos: "No job can start",
};

export const slaveProblems = {
  silent: "Disconnected from Mesos. Its tasks will be rescheduled unless it returns.",
  drained: "Drained. It receives no tasks until you run drover undrain.",
  lost: "Unreachable. Run drover status to list the missing slaves.",
};

const machines = "#/machines";

function ofService(service: ServiceRow): Problem[] {
  const { name, elects, members, leader, since } = service;
  const common = { subject: serviceName(name), link: machines, tone: serviceStatus(service).tone };
  return [
    ...(elects && !leader ? [{ ...common, since, text: `No leader. ${impacts[name]}.` }] : []),
    ...members.flatMap(({ machine, answers, since }) =>
      answers ? [] : { ...common, since, text: `Down on ${machine}.` },
    ),
  ];
}

function ofSlaves(slaves: readonly SlaveRow[], lost: readonly LostSlaveRow[]): Problem[] {
  const common = { link: machines, tone: "bad" } as const;
  return [
    ...(slaves.length === 0 ? [{ ...common, subject: "Slaves", text: "None is registered, so no task can run." }] : []),
    ...lost.map(({ name = "A slave", since }) => ({ ...common, subject: name, since, text: slaveProblems.lost })),
    ...slaves.flatMap(({ name, state, since }) =>
      state === "active"
        ? []
        : {
            subject: name,
            link: linkToMachine(name),
            since,
            text: slaveProblems[state],
            tone: slaveStatuses[state].tone,
          },
    ),
  ];
}

function ofApp(app: AppRow): Problem[] {
  const { id, trouble, since } = app;
  if (!trouble) return [];
  return [{ subject: id.slice(1), text: capitalize(trouble), since, link: linkToApp(id), tone: appStatus(app).tone }];
}

function ofJob(job: JobRow): Problem[] {
  // Disabling a job is how an operator acknowledges its failure.
  if (job.isDisabled || !lastRun(job)?.hasFailed) return [];
  return [{ subject: job.name, text: "The last run failed.", link: linkToJob(job.name), tone: "bad" }];
}

/** All problems, with the widest impact first. */
export function findProblems({ services, slaves, lostSlaves, apps, jobs, backups }: ClusterState): Problem[] {
  return [
    ...services.flatMap(ofService),
    ...(slaves ? ofSlaves(slaves, lostSlaves) : []),
    ...(backups?.warnings ?? []).map(
      (text): Problem => ({ subject: "Backups", text, link: "#/volumes", tone: "warn" }),
    ),
    ...apps.flatMap(ofApp),
    ...jobs.flatMap(ofJob),
  ];
}
