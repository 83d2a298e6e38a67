import fc from "fast-check";
import { afterAll, beforeAll, expect, it } from "vitest";
import { run, succeeded } from "../cluster/support/cli";
import { ensure, until } from "../cluster/support/until";
import { BusyDatabase, type Deployment, databaseName, type Placement } from "./support/busy-database";
import { FaultCluster, stack } from "./support/cluster";
import { ContainerHistory } from "./support/container-history";
import { isSoak } from "./support/soak";

const seed = Number(process.env.DROVER_TEST_SEED ?? 1);

let cluster: FaultCluster;
let database: BusyDatabase;
let history: ContainerHistory;
let pinnedTo: string | undefined;

const drover = (...words: string[]) => run("./drover", [...words, "-e", stack], { timeoutSeconds: 600 });

const redeploy = (upgradeStrategy?: Deployment["upgradeStrategy"]) => () =>
  database.deploy({ upgradeStrategy, pinnedTo });

/** Each replaces the database's task, except the agent restart. */
const operations = {
  "drover restart": () => succeeded(drover("restart", databaseName)),
  "redeploy with the default strategy": redeploy(),
  "redeploy with strategy 0/0": redeploy({ minimumHealthCapacity: 0, maximumOverCapacity: 0 }),
  "redeploy with strategy 0.5/0": redeploy({ minimumHealthCapacity: 0.5, maximumOverCapacity: 0 }),
  "redeploy with strategy 1/1": redeploy({ minimumHealthCapacity: 1, maximumOverCapacity: 1 }),
  "task kill": ({ task }) => database.killTask(task),
  "failed health check": ({ slave }) => database.failHealthCheck(slave),
  async drain({ slave }) {
    await succeeded(drover("drain", slave)).finally(() => succeeded(drover("undrain", slave)));
  },
  async "agent restart"({ slave }) {
    await cluster.on(slave, "systemctl restart mesos-agent");
  },
  async "slave kill"({ slave, task }) {
    await history.powerOff(slave);
    try {
      if (!pinnedTo) await database.recovered(task);
    } finally {
      await cluster.powerOn(slave);
    }
  },
} satisfies Record<string, (before: Placement) => Promise<unknown>>;

type Kind = keyof typeof operations;

const operationsPerMode = Object.keys(operations).length + (isSoak ? 5 : 0);

/** Every kind once, padded with random ones, in random order. */
function plan(planSeed: number): Kind[] {
  const kinds = Object.keys(operations) as Kind[];
  const length = operationsPerMode - kinds.length;
  const plans = fc
    .array(fc.constantFrom(...kinds), { minLength: length, maxLength: length })
    .chain((more) => fc.shuffledSubarray([...kinds, ...more], { minLength: operationsPerMode }));
  return fc.sample(plans, { seed: planSeed, numRuns: 1, unbiased: true }).flat();
}

async function allAgentsActive(): Promise<void> {
  await until("all agents to be active", 420, async () => {
    for (const slave of cluster.names("slave")) await cluster.on(slave, "systemctl is-active mesos-agent volumes");
    const { slaves } = await cluster.frontDoor.mesos<{ slaves: { active: boolean }[] }>("/slaves");
    ensure(slaves.filter(({ active }) => active).length === cluster.names("slave").length, slaves);
    return true;
  });
}

beforeAll(async () => {
  cluster = await FaultCluster.running();
  database = new BusyDatabase(cluster);
  history = new ContainerHistory(cluster, databaseName);
  await database.deploy({});
  await database.startInserting();
});
afterAll(() => database?.remove());

it.each([
  { mode: "pinned to a slave", isPinned: true, planSeed: 2 * seed },
  { mode: "free to move", isPinned: false, planSeed: 2 * seed + 1 },
])(
  `PostgreSQL $mode has one container and loses no row through ${operationsPerMode} operations (seed ${seed})`,
  async ({ isPinned, planSeed }) => {
    let placement = await database.recovered();
    pinnedTo = isPinned ? placement.slave : undefined;
    await database.deploy({ pinnedTo });
    placement = await database.recovered(placement.task);
    for (const kind of plan(planSeed)) {
      const runsBefore = await history.collect().then(() => history.runs.length);
      const replaced = kind === "agent restart" ? undefined : placement.task;
      await operations[kind](placement);
      await allAgentsActive();
      placement = await database.recovered(replaced);
      await history.collect();
      const rows = (await database.acknowledged()).length;
      console.log(`${kind}: on ${placement.slave}, ${history.runs.length} containers and ${rows} rows so far`);
      if (replaced) expect(history.runs.length, `containers seen after ${kind}`).toBeGreaterThan(runsBefore);
      expect(history.overlaps(), `containers that ran together after ${kind}`).toEqual([]);
      expect(await database.lost(), `rows lost after ${kind}`).toEqual([]);
    }
  },
  3_600_000,
);
