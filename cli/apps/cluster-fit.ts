// Compares definitions with a cluster's slaves and its other apps. Slaves can be added later, so a task that fits on
// none is only a warning.

import type { PostedJob } from "@drover/lib/chronos/job-schema";
import { type Note, noteIf, type Path } from "@drover/lib/definitions/problem";
import type { Workload } from "@drover/lib/definitions/workloads";
import { type Confinement, isConfined, unprivilegedUser } from "@drover/lib/framework/confinement";
import { matchesWhole } from "@drover/lib/framework/matches-whole";
import { isWithin } from "@drover/lib/marathon/model/path-id";
import { endpointsOf } from "@drover/lib/marathon/model/pod-request";
import { appPorts } from "@drover/lib/marathon/model/ports";
import { persistentVolumes } from "@drover/lib/marathon/model/residency";
import type { UnversionedApp, UnversionedPod } from "@drover/lib/marathon/model/run-spec";
import { nearest } from "@drover/lib/nearest";

type Amounts = Record<"cpus" | "mem" | "disk", number>;

/** A slave in the master's `/state-summary`. */
export interface Slave {
  hostname: string;
  /** Ports are ranges: "[80-80, 31000-32000]". */
  resources?: Amounts & { ports?: string };
  attributes?: Record<string, string | number>;
}

/** What the cluster would have after the deployment. */
export interface Surroundings {
  slaves: readonly Slave[];
  apps: readonly UnversionedApp[];
  /** The ids of all apps, pods and groups. */
  ids: ReadonlySet<string>;
  confinement?: Confinement;
  jobConfinement?: Confinement;
}

/** What each instance needs from a slave. */
interface Needs {
  amounts: Amounts;
  /** Where an amount is defined. */
  pathOf(name: keyof Amounts): Path;
  hostPorts: number[];
  constraints: { path: Path; rule: readonly (string | undefined)[] }[];
  instances: number;
}

/** @param completed the definition with its defaults, as `predict` returns it */
export function clusterNotes({ kind, id }: Workload, completed: object, cluster: Surroundings): Note[] {
  switch (kind) {
    case "app": {
      const app = completed as UnversionedApp;
      return [
        ...placementNotes(appNeeds(app), cluster.slaves),
        ...dependencyNotes(app.dependencies, cluster),
        ...servicePortNotes(app, cluster.apps),
        ...userNotes(["user"], app.user, !app.container?.docker && isConfined(id, cluster.confinement)),
      ];
    }
    case "pod":
      return placementNotes(podNeeds(completed as FlatPod), cluster.slaves);
    case "group":
      return dependencyNotes((completed as { dependencies: string[] }).dependencies, cluster);
    case "job": {
      const { cpus, mem, disk, constraints, container, runAsUser } = completed as PostedJob;
      const needs = { amounts: { cpus, mem, disk }, pathOf: (name: string) => [name], hostPorts: [], instances: 1 };
      // Every job has a user, and root is the default.
      const user = runAsUser === "root" ? undefined : runAsUser;
      return [
        ...placementNotes({ ...needs, constraints: located(constraints, "constraints") }, cluster.slaves),
        ...userNotes(["runAsUser"], user, !container && isConfined(id, cluster.jobConfinement)),
      ];
    }
  }
}

const located = (rules: readonly Needs["constraints"][number]["rule"][], ...path: Path): Needs["constraints"] =>
  rules.map((rule, index) => ({ path: [...path, index], rule }));

function appNeeds(app: UnversionedApp): Needs {
  const { cpus, mem, instances } = app;
  const disk = persistentVolumes(app).reduce((sum, { persistent }) => sum + persistent.size, app.disk);
  return {
    amounts: { cpus, mem, disk },
    pathOf: (name) => (name === "disk" && disk > app.disk ? ["container", "volumes"] : [name]),
    hostPorts: appPorts(app).flatMap(({ hostPort }) => hostPort || []),
    constraints: located(app.constraints, "constraints"),
    instances,
  };
}

type FlatPod = Omit<UnversionedPod, "pod"> & UnversionedPod["pod"];

function podNeeds(pod: FlatPod): Needs {
  const parts = [pod.executorResources, ...pod.containers.map(({ resources }) => resources)];
  const sum = (name: keyof Amounts): number => Number(parts.reduce((all, each) => all + each[name], 0).toFixed(3));
  return {
    amounts: { cpus: sum("cpus"), mem: sum("mem"), disk: sum("disk") },
    pathOf: () => ["containers"],
    hostPorts: endpointsOf(pod).flatMap(({ hostPort }) => hostPort || []),
    constraints: located(pod.constraints, "scheduling", "placement", "constraints"),
    instances: pod.instances,
  };
}

const units = { cpus: "CPUs", mem: "MB of memory", disk: "MB of disk" } as const;

function placementNotes(needs: Needs, all: readonly Slave[]): Note[] {
  const slaves = all.filter(({ resources }) => resources);
  if (slaves.length === 0 || needs.instances === 0) return [];
  const unmet = needs.constraints.flatMap(({ path, rule }) =>
    noteIf(!slaves.some((slave) => allows(rule, slave)), path, whyUnmet(rule, slaves)),
  );
  if (unmet.length > 0) return unmet;
  const eligible = slaves.filter((slave) => needs.constraints.every(({ rule }) => allows(rule, slave)));
  if (eligible.length === 0) return [{ path: [], message: "no slave meets all constraints at once" }];
  const [fixedPort] = needs.hostPorts;
  return [
    ...(["cpus", "mem", "disk"] as const).flatMap((name) => {
      const [wanted, most] = [
        needs.amounts[name],
        Math.max(...eligible.map(({ resources }) => resources?.[name] ?? 0)),
      ];
      return noteIf(
        wanted > most,
        needs.pathOf(name),
        `needs ${wanted} ${units[name]}, but no slave offers more than ${most}`,
      );
    }),
    ...needs.hostPorts.flatMap((port) =>
      noteIf(
        !eligible.some((slave) => offersPort(slave, port)),
        [],
        `no slave offers host port ${port}. Write 0 for any free port, or add it to drover:slave.ports`,
      ),
    ),
    ...noteIf(
      fixedPort && needs.instances > eligible.length,
      [],
      `only ${eligible.length} of ${needs.instances} instances can run, because each needs host port ${fixedPort} on a slave of its own`,
    ),
    ...needs.constraints.flatMap(({ path, rule: [field = "", operator, value] }) => {
      const each = operator === "UNIQUE" ? 1 : operator === "MAX_PER" ? Number(value) : Number.POSITIVE_INFINITY;
      const most = each * new Set(eligible.map((slave) => attributeOf(slave, field))).size;
      return noteIf(
        needs.instances > most,
        path,
        `lets only ${most} of ${needs.instances} instances run on today's slaves`,
      );
    }),
  ];
}

function attributeOf({ hostname, attributes = {} }: Slave, field: string): string | undefined {
  if (/^@?hostname$/.test(field)) return hostname;
  const name = field === "@zone" ? "zone" : field;
  return Object.hasOwn(attributes, name) ? String(attributes[name]) : undefined;
}

/** Whether a constraint lets the first instance run on a slave. */
function allows([field = "", operator, wanted]: Needs["constraints"][number]["rule"], slave: Slave): boolean {
  const value = attributeOf(slave, field);
  if (value === undefined) return operator === "UNLIKE";
  if (operator === "LIKE" || operator === "UNLIKE") return matchesWhole(value, wanted) === (operator === "LIKE");
  return !["IS", "EQUALS", "CLUSTER"].includes(operator ?? "") || wanted === undefined || value === wanted;
}

function whyUnmet([field = ""]: Needs["constraints"][number]["rule"], slaves: readonly Slave[]): string {
  const listed = (texts: string[]): string => [...new Set(texts)].sort().slice(0, 10).join(", ");
  const values = slaves.flatMap((slave) => attributeOf(slave, field) ?? []);
  if (values.length > 0) return `no slave matches. Their values of ${field} are ${listed(values)}`;
  const names = slaves.flatMap(({ attributes = {} }) => Object.keys(attributes));
  return `no slave has the attribute ${field}. They have ${listed(["hostname", ...names])}`;
}

function offersPort({ resources }: Slave, port: number): boolean {
  const ranges = [...(resources?.ports ?? "").matchAll(/(\d+)-(\d+)/g)];
  return ranges.some(([, first, last]) => Number(first) <= port && port <= Number(last));
}

function dependencyNotes(dependencies: readonly string[], { ids }: Surroundings): Note[] {
  return dependencies.flatMap((id, index) => {
    if ([...ids].some((known) => isWithin(known, id))) return [];
    const meant = nearest(id, [...ids]);
    return {
      path: ["dependencies", index],
      message: `${id} does not exist, and is ignored${meant ? `. Did you mean ${meant}?` : ""}`,
    };
  });
}

function servicePortNotes(app: UnversionedApp, apps: readonly UnversionedApp[]): Note[] {
  // With requirePorts, the number is a host port, which apps on different slaves can share.
  const portsOf = (each: UnversionedApp): string[] =>
    appPorts(each).flatMap(({ servicePort, hostPort, protocol }) =>
      servicePort > 0 && servicePort !== hostPort ? `${servicePort}/${protocol}` : [],
    );
  return portsOf(app).flatMap((port) => {
    const other = apps.find((each) => each.id !== app.id && portsOf(each).includes(port));
    return noteIf(other, [], `${other?.id} has service port ${port} too, and only one app is served on it`);
  });
}

function userNotes(path: Path, user: string | undefined, isReplaced: boolean): Note[] {
  const message = `is ignored: without an image or an entry in drover:unconfined, a task runs as ${unprivilegedUser}`;
  return noteIf(isReplaced && user && user !== unprivilegedUser, path, message);
}
