import { expect, it } from "vitest";
import { readUsage, type UsageSource } from "./usage";

const MB = 2 ** 20;
const uuid = "0b0e2f6c-51a4-4a4e-9a55-3d1d0a3c7f10";
const [web, pod] = [`shop_web.instance-${uuid}._app.1`, `instance-cart.${uuid}`];

const slave = (id: string, more = {}) => ({
  id,
  hostname: id,
  active: true,
  attributes: { machine: `slave-${id}` },
  resources: { cpus: 4, mem: 2048 },
  used_resources: { cpus: 1, mem: 512 },
  ...more,
});

const task = (id: string, resources: object, more = {}) => ({
  id,
  name: "a name",
  framework_id: "F",
  executor_id: "",
  slave_id: "a",
  state: "TASK_RUNNING",
  resources,
  ...more,
});

/** The agent `b` is down. @param statistics of the agent `a` by executor, given the seconds since its first request */
function source(
  slaves: object[],
  tasks: object[],
  statistics: (seconds: number) => Record<string, object>,
): UsageSource {
  let seconds = -2;
  return {
    master: async <T>() => ({ slaves, frameworks: [{ tasks }] }) as T,
    async agent<T>({ id }: { id: string }) {
      if (id === "b") throw new Error("connection refused");
      seconds += 2;
      return Object.entries(statistics(seconds)).map(([executor_id, fields]) => ({
        framework_id: "F",
        executor_id,
        statistics: { timestamp: 100 + seconds, ...fields },
      })) as T;
    },
  };
}

it("gives each task's use, request and limit, and sums a pod's containers", async () => {
  const tasks = [
    task(web, { cpus: 0.5, mem: 64 }, { limits: { cpus: 2, mem: "Infinity" } }),
    task("one", { cpus: 0.1, mem: 16 }, { executor_id: pod }),
    task("two", { cpus: 0.2, mem: 64 }, { executor_id: pod, limits: { mem: 128 } }),
    task("unmeasured", { cpus: 1, mem: 64 }),
    task("waiting", { cpus: 1, mem: 64 }, { state: "TASK_STAGING" }),
  ];
  const statistics = (seconds: number) => ({
    [web]: { cpus_user_time_secs: 9 + seconds, cpus_system_time_secs: seconds / 2, mem_rss_bytes: 100 * MB },
    [pod]: { mem_rss_bytes: 90 * MB, mem_anon_bytes: 50 * MB },
  });
  expect(await readUsage(source([slave("a")], tasks, statistics), { intervalMs: 1 })).toMatchObject([
    {
      name: "slave-a",
      cpus: { used: 1.5, allocated: 1, total: 4 },
      memoryMb: { used: 150, allocated: 512, total: 2048 },
      tasks: [
        { name: "shop/web", cpus: { used: 1.5, requested: 0.5, limit: 2 }, memoryMb: { used: 100, limit: undefined } },
        {
          app: "/cart",
          taskIds: ["one", "two"],
          cpus: { used: 0, requested: 0.3, limit: undefined },
          memoryMb: { used: 50, requested: 80, limit: 160 },
        },
        { name: "a name", cpus: { used: undefined }, memoryMb: { used: undefined, limit: 64 } },
      ],
    },
  ]);
});

it("separates a sandbox's quota from a persistent volume's", async () => {
  const volume = { scalar: { value: 100 }, disk: { persistence: { id: "v" }, volume: { container_path: "data" } } };
  const statistics = () => ({
    [web]: { disk_used_bytes: 3 * MB, disk_statistics: [{ persistence: { id: "v" }, used_bytes: 120 * MB }] },
  });
  const disks = async (disk: number) => {
    const slaves = [slave("a", { used_resources_full: [volume] })];
    return (await readUsage(source(slaves, [task(web, { disk })], statistics), { intervalMs: 0 }))[0]?.tasks[0]?.disks;
  };
  const data = { volume: "data", usedMb: 120, limitMb: 100 };
  expect(await disks(110)).toEqual([{ usedMb: 3, limitMb: 10 }, data]);
  expect(await disks(100)).toEqual([data]);
});

it("lists the tasks of an agent that is down, and leaves out a replaced slave", async () => {
  const slaves = [slave("b"), slave("a"), slave("replaced", { active: false })];
  const tasks = [task(web, { mem: 64 }, { slave_id: "b" })];
  expect(await readUsage(source(slaves, tasks, () => ({})))).toMatchObject([
    { name: "slave-a", memoryMb: { used: 0 }, tasks: [] },
    { name: "slave-b", error: "connection refused", memoryMb: { used: undefined }, tasks: [{ id: web }] },
  ]);
});

it("keeps a disk that was not measured", async () => {
  const [usage] = await readUsage(
    source([slave("a")], [task(web, { disk: 10 })], () => ({ [web]: {} })),
    { intervalMs: 0 },
  );
  expect(usage?.tasks[0]?.disks).toEqual([{ usedMb: undefined, limitMb: 10 }]);
});

it("shows no limits for a custom executor, and tells which tasks started before the limits", async () => {
  const tasks = [pod, "own"].map((executor_id) => task(`in-${executor_id}`, { mem: 64, disk: 10 }, { executor_id }));
  const executors = [{ executor_id: pod, type: "DEFAULT" }, { executor_id: "own" }];
  const statistics = () => ({ [pod]: { mem_anon_bytes: MB }, own: { mem_anon_bytes: MB, mem_file_bytes: 0 } });
  const master = async <T>() => ({ slaves: [slave("a")], frameworks: [{ tasks, executors }] }) as T;
  const [usage] = await readUsage({ ...source([], [], statistics), master }, { intervalMs: 0 });
  expect(usage?.tasks).toMatchObject([
    { memoryMb: { limit: 64 }, disks: [{ limitMb: 10 }], isLimited: false },
    { memoryMb: { requested: 64, limit: undefined }, disks: [], isLimited: true },
  ]);
});
