import { marathonPort } from "@drover/lib/ports";
import { SshConnection, type SshTarget } from "@drover/lib/ssh/connection";
import { beforeEach, describe, expect, it, vi } from "vitest";
import type { Operation } from "../../../operations/operation";
import { CoreRoutes } from "../quorum/core-routes";
import { type MockSlave, type MockState, mockConnection } from "../test/mock-cluster";
import { updateOf } from "../test/operation";
import { drainBeforeRemoval } from "./drain";
import { poolGuard } from "./pool-guard";
import { coreGuards } from "./quorum-guard";

// Pauses advance the clock instead of taking time.
vi.mock("node:timers/promises", () => ({
  setTimeout: (ms: number) => new Promise((resolve) => setImmediate(() => resolve(vi.setSystemTime(Date.now() + ms)))),
}));

const update = updateOf();
const permitting = (...deleteData: string[]) => updateOf(3, { deleteData });
const target = ({ hostname, address }: { hostname: string; address: string }) =>
  ({ hostname, address, stack: "test" }) as SshTarget;
const core = update.environment.core.map(target);
const quiet = () => {};

let cluster: MockState;
let first: MockSlave;
let second: MockSlave;
let calls: string[];
let routes: CoreRoutes;
let drain: ReturnType<typeof drainBeforeRemoval>;

beforeEach(() => {
  const slaves = update.environment.slaves.map((slave) => ({ ...slave, volumes: [], isRegistered: false }));
  [first, second] = slaves as MockSlave[] as [MockSlave, MockSlave];
  first.volumes = ["shop_db#data#1"];
  cluster = { slaves };
  calls = [];
  routes = new CoreRoutes();
  drain = drainBeforeRemoval(routes);
  vi.spyOn(SshConnection, "connect").mockResolvedValue(
    mockConnection(
      () => cluster,
      (line) => calls.push(line),
    ),
  );
});

const remove = (slave: MockSlave, operation?: Operation) =>
  drain.remove?.({ core, slave: target(slave), machineId: "a", timeoutSeconds: 0 }, quiet, operation);
const changes = () =>
  calls.filter((call) => /ACTIVATE_AGENT|DRAIN_AGENT|MARK_AGENT_GONE|systemctl|rm -rf|DELETE/.test(call));

describe("a slave with a persistent volume", () => {
  it("is kept, and stays in service, when Mesos still lists it but it does not answer", async () => {
    first.isRegistered = true;
    await expect(remove(first, update)).rejects.toThrow(
      /shop\/db from slave-000: its agent does not respond.*Start the slave.*--delete-data slave:slave-000/,
    );
    expect(changes().map((call) => JSON.parse(call).type)).toEqual(["DEACTIVATE_AGENT", "REACTIVATE_AGENT"]);
  });

  it("is kept when Mesos has marked it unreachable", async () => {
    await expect(remove(first, update)).rejects.toThrow(
      /slave-000 without losing persistent volumes: "data" of app \/shop\/db \(shop_db#data#1\).*slave-000 is unreachable.*`drover up test --delete-data slave:slave-000`.*drover:policy.deleteData/,
    );
    expect(changes()).toEqual([]);
  });

  it.each([
    ["a targeted destroy", { kind: "destroy" } as const],
    ["an unknown operation", undefined],
    ["an update that names other data", permitting("slave:slave-001", "app:/shop/db")],
  ])("is kept in %s", async (_, operation) => {
    await expect(remove(first, operation)).rejects.toThrow("shop_db#data#1");
  });

  it.each([
    ["its name", permitting("slave:slave-000")],
    ["confirmRemoval", updateOf(3, { confirmRemoval: true })],
  ])("is deleted with %s: its volume is released and erased, and its agent is marked gone", async (_, operation) => {
    await remove(first, operation);
    expect(changes()).toEqual([
      "DELETE /v2/apps/shop/db/tasks/on-slave-000?wipe=true",
      "sudo systemctl stop mesos-agent",
      expect.stringMatching(/rm -rf \S+\/volumes \S+\/meta\/resources /),
      expect.stringMatching(/MARK_AGENT_GONE.*slave-000-agent/),
    ]);
  });

  it("is deleted when the volume's deletion was already requested", async () => {
    first.status = "releasing";
    await expect(remove(first, update)).resolves.toBeUndefined();
  });

  it("stops the slaves that wait their turn", async () => {
    second.isRegistered = true;
    const results = await Promise.allSettled([remove(first, update), remove(second, update)]);
    expect(results[1]).toMatchObject({
      reason: { message: expect.stringContaining("the update failed at slave-000") },
    });
    expect(changes()).toEqual([]);
  });

  it("names another framework's volume", async () => {
    Object.assign(first, { isRegistered: true, volumes: ["kafka-0"] });
    await expect(remove(first, update)).rejects.toThrow("kafka-0 of another framework");
  });
});

it("deletes an unreachable slave that has no volume", async () => {
  await expect(remove(second, update)).resolves.toBeUndefined();
});

it("keeps a slave when neither Mesos nor Marathon knows its volumes", async () => {
  cluster.down = [marathonPort];
  await expect(remove(second, update)).rejects.toThrow(/volumes are unknown.*Marathon is not responding.*and retry$/);
});

it("keeps a slave that receives a volume while it waits its turn", async () => {
  first.volumes = [];
  second.isRegistered = true;
  const slave = target(second);
  const waiting = () => {
    first.isRegistered = true;
    second.volumes = ["late"];
  };
  const removal = drain.remove?.({ core, slave, machineId: "a", timeoutSeconds: 0 }, waiting, update);
  await expect(removal).rejects.toThrow("late of another framework");
});

describe("after a permitted slave was deleted", () => {
  it("the empty volume that its app received does not stop the update, if Marathon cannot move it", async () => {
    const taskOn = ({ address: host }: MockSlave, persistenceId: string) => ({
      host,
      slaveId: host,
      localVolumes: [{ persistenceId }],
    });
    cluster.upstreamMarathon = { apps: [], tasks: [taskOn(first, "shop_db#data#1")] };
    await remove(first, permitting("slave:slave-000"));
    cluster.upstreamMarathon.tasks = [taskOn(second, "shop_db#data#2")];
    await expect(remove(second, permitting("slave:slave-000"))).resolves.toBeUndefined();
  });

  it("a volume with a new id is protected, because it may be a sibling's that has moved", async () => {
    await remove(first, permitting("slave:slave-000"));
    second.volumes = ["shop_db#data#2"];
    await expect(remove(second, permitting("slave:slave-000"))).rejects.toThrow("shop_db#data#2");
  });

  it("the app's other volumes are still protected", async () => {
    second.volumes = ["shop_db#data#2"];
    await remove(first, permitting("slave:slave-000"));
    await expect(remove(second, permitting("slave:slave-000"))).rejects.toThrow("shop_db#data#2");
  });
});

describe("with a Marathon that lists volumes only by task", () => {
  const volumes = [{ containerPath: "data", persistent: { size: 1 } }];
  const apps = [{ id: "/shop/db", instances: 0, container: { volumes } }];

  it("protects the volume of an unreachable task, and no other slave", async () => {
    const localVolumes = [{ persistenceId: "shop_db#data#1" }];
    cluster.upstreamMarathon = { apps, tasks: [{ host: first.address, slaveId: "a", localVolumes }] };
    await remove(second, update);
    await expect(remove(first, update)).rejects.toThrow("shop_db#data#1");
  });

  it("assumes that a suspended app's volume is on the unreachable slave", async () => {
    cluster.upstreamMarathon = { apps, tasks: [] };
    await expect(remove(first, update)).rejects.toThrow('"data" of app /shop/db (its slave is unknown)');
  });
});

describe("an update that also replaces the only core machine", () => {
  const single = updateOf(1);
  const old = { ...(core[0] as SshTarget), hostKeyAlias: "ops1.old" };
  const guarded = { core: [old], hostname: old.hostname, machineId: "a", timeoutSeconds: 0 };
  const removeSlave = (progress: (line: string) => void = quiet) =>
    drain.remove?.({ core: [old], slave: target(second), machineId: "a", timeoutSeconds: 0 }, progress, single);

  it("drains a slave once the machine is back, through its new host key", async () => {
    const { quorumGuard, earlyGuard } = coreGuards(routes);
    await quorumGuard.remove?.(guarded, quiet, single);
    vi.mocked(SshConnection.connect).mockClear();
    const recreated = { ...guarded, core: [{ ...old, hostKeyAlias: "ops1.new" }] };
    await removeSlave((line) => {
      if (!line.includes("waiting for the core")) return;
      earlyGuard.check?.({}, recreated);
      void earlyGuard.create(recreated, quiet);
    });
    expect(vi.mocked(SshConnection.connect).mock.calls).toEqual([recreated.core]);
  });

  it("stops the machine only after a running drain", async () => {
    second.isRegistered = true;
    cluster.slaves = [{ ...first, volumes: [], isRegistered: true }, second];
    let stopped: Promise<void> | undefined;
    await removeSlave((line) => {
      if (line.includes("deactivated")) stopped = coreGuards(routes).quorumGuard.remove?.(guarded, quiet, single);
    });
    await stopped;
    const steps = calls.flatMap((call) => /MARK_AGENT_GONE|docker stop -t/.exec(call) ?? []);
    expect(steps).toEqual(["MARK_AGENT_GONE", "docker stop -t"]);
  });
});

describe("a scale set", () => {
  const removePool = (pool: string, operation: Operation) =>
    poolGuard(new CoreRoutes()).remove?.(
      { stack: "test", pool, core, timeoutSeconds: 0, scaleSetId: "a" },
      quiet,
      operation,
    );

  it.each([true, false])("is kept for a member's volume (registered in Mesos: %s)", async (isRegistered) => {
    Object.assign(first, { hostname: "big-data-00000A", isRegistered });
    await expect(removePool("big-data", update)).rejects.toThrow(
      /app \/shop\/db.*drover volumes move.*--delete-data pool:big-data`/,
    );
    await removePool("big", update);
    await removePool("big-data", permitting("pool:big-data"));
  });

  it("is kept for a volume whose pool is unknown", async () => {
    first.hostname = "renamed";
    await expect(removePool("big", update)).rejects.toThrow("shop_db#data#1");
  });

  it("is kept while Marathon is not responding", async () => {
    cluster.down = [marathonPort];
    await expect(removePool("big", update)).rejects.toThrow(/volumes are unknown.*--delete-data pool:big/);
  });
});
