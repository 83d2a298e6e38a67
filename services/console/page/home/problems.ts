import type { AppRow, BackupRow, JobRow, LostSlaveRow, ServiceRow, SlaveRow, VerdictFields } from "../../live/rows";
import { type Tone, verdictTones } from "../../live/task-states";
import { capitalize, count } from "../components/format";
import { serviceName, serviceStatus, slaveStatus } from "../machines/status";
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

/** Why a slave gets no tasks; undefined for an active one. */
export function slaveProblem({ state, isDraining, tasks }: SlaveRow): string | undefined {
  if (state === "silent") return "Disconnected from Mesos. Its tasks will be rescheduled unless it returns.";
  if (state === "active") return undefined;
  return `${isDraining ? `Draining, with ${count(tasks, "task")} left` : "Drained"}. It receives no tasks until you undrain it.`;
}

const unreachable = "Unreachable. Run drover status to list the missing slaves.";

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
    ...lost.map(({ name = "A slave", since }) => ({ ...common, subject: name, since, text: unreachable })),
    ...slaves.flatMap((slave) => {
      const { name, since } = slave;
      const text = slaveProblem(slave);
      return text ? { subject: name, link: linkToMachine(name), since, text, tone: slaveStatus(slave).tone } : [];
    }),
  ];
}

function ofWorkload(subject: string, link: string, { verdict, trouble, since }: VerdictFields): Problem[] {
  return trouble ? [{ subject, link, since, text: capitalize(trouble), tone: verdictTones[verdict] }] : [];
}

/** All problems, with the widest impact first. */
export function findProblems({ services, slaves, lostSlaves, apps, jobs, backups }: ClusterState): Problem[] {
  return [
    ...services.flatMap(ofService),
    ...(slaves ? ofSlaves(slaves, lostSlaves) : []),
    ...(backups?.warnings ?? []).map(
      (text): Problem => ({ subject: "Backups", text, link: "#/volumes", tone: "warn" }),
    ),
    ...apps.flatMap((app) => ofWorkload(app.id.slice(1), linkToApp(app.id), app)),
    ...jobs.flatMap((job) => ofWorkload(job.name, linkToJob(job.name), job)),
  ];
}
