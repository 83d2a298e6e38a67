// Which projects of vitest.config.mts `drover test` runs, and when.

/** Projects that share one pool of workers, so that no core idles behind one slow file. */
export type Pool = readonly string[];

export interface Phase {
  pool: Pool;
  /**
   * Runs at the same time with a low priority, in the time that `pool` waits for servers. Its tests must not fail
   * from being slow.
   */
  background?: Pool;
}

export interface Selection {
  only?: string;
  all?: boolean;
  long?: boolean;
}

/** The names of `--only` that stand for several projects. */
const integration = ["integration", "program"];
const busyLong = ["engine-long", "long-parallel", "long"];
const long = [...busyLong, "long-idle"];

const inTurn = (...pools: Pool[]): Phase[] => pools.map((pool) => ({ pool }));

const standardTier = [
  ...inTurn(["unit"]),
  { pool: ["engine", "integration"], background: ["program"] },
  ...inTurn(["browser"], ["cluster"], ["cgroup-v2"]),
];
const longFiles = [{ pool: busyLong }, { pool: ["cluster-long"], background: ["long-idle"] }];
const longTier = [...longFiles, ...inTurn(["upgrade"], ["workloads"], ["faults"], ["openstack"])];

export function phasesOf(selection: Selection): Phase[] {
  const { only } = selection;
  // Release 0.1.0 had these three in one project.
  if (only === "fast") return inTurn(["unit"], integration, long);
  if (only) return inTurn(only.split("+").flatMap((name) => ({ integration, long })[name] ?? [name]));
  return selection.long ? longTier : [...standardTier, ...(selection.all ? longFiles : [])];
}
