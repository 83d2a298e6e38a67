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

const standardTier: Phase[] = [
  // The guest keeps only one core busy.
  [{ pools: [["unit"]] }, { pools: [["cgroup-v2"]] }],
  [{ pools: [["engine", "integration"]] }, { pools: [["program"]], hasLowPriority: true }],
  inTurn(["browser"], ["cluster"]),
];

const longFiles: Phase[] = [
  inTurn(["long"]),
  [
    { pools: [["cluster-long"]] },
    { pools: [["engine-long", "long-parallel"], ["long-serial"]], hasOwnState: true },
    { pools: [["long-idle"]], hasLowPriority: true },
  ],
];

// A cluster under load needs the host alone, or it loses ZooKeeper sessions and volume leases.
const longTier = [...longFiles, inTurn(["upgrade"], ["workloads"], ["faults"], ["openstack"])];

export function phasesOf(selection: Selection): Phase[] {
  const { only } = selection;
  // Release 0.1.0 had these three in one project.
  if (only === "fast") return [inTurn(["unit"], integration, long)];
  if (only) return [inTurn(only.split("+").flatMap((name) => ({ integration, long })[name] ?? [name]))];
  return selection.long ? longTier : [...standardTier, ...(selection.all ? longFiles : [])];
}
