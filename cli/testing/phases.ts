// Which projects of vitest.config.mts `drover test` runs, and when.

/** Projects that share one pool of workers, so that no core idles behind one slow file. */
export type Pool = readonly string[];

/** Pools that run one after another. */
export interface Lane {
  pools: readonly Pool[];
  /** Uses only the time in which the other lanes wait for servers. Its tests must not fail from being slow. */
  hasLowPriority?: boolean;
  /** For a second lane with clusters: tests change the images that the state folder records. */
  hasOwnState?: boolean;
}

/** Lanes that run at the same time. */
export type Phase = readonly Lane[];

export interface Selection {
  only?: string;
  all?: boolean;
  long?: boolean;
}

/** The names of `--only` that stand for several projects. */
const integration = ["integration", "program"];
const long = ["long", "engine-long", "long-parallel", "long-serial", "long-idle"];

const inTurn = (...pools: Pool[]): Phase => [{ pools }];
const onePoolEach = (...projects: string[]): Pool[] => projects.map((project) => [project]);

const standardTier: Phase[] = [
  inTurn(["unit"]),
  [{ pools: [["engine", "integration"]] }, { pools: [["program"]], hasLowPriority: true }],
  inTurn(["browser"], ["cluster"], ["cgroup-v2"]),
];

/** One cluster leaves the host idle half of the time. Projects that use the shared cluster are in the first lane. */
function longFilesAnd(first: readonly string[], second: readonly string[]): Phase[] {
  return [
    inTurn(["long"]),
    [
      { pools: onePoolEach("cluster-long", ...first) },
      { pools: [["engine-long", "long-parallel"], ...onePoolEach("long-serial", ...second)], hasOwnState: true },
      { pools: [["long-idle"]], hasLowPriority: true },
    ],
  ];
}

export function phasesOf(selection: Selection): Phase[] {
  const { only } = selection;
  // Release 0.1.0 had these three in one project.
  if (only === "fast") return [inTurn(["unit"], integration, long)];
  if (only) return [inTurn(only.split("+").flatMap((name) => ({ integration, long })[name] ?? [name]))];
  if (selection.long) return longFilesAnd(["faults"], ["upgrade", "workloads", "openstack"]);
  return [...standardTier, ...(selection.all ? longFilesAnd([], []) : [])];
}
