import { expect, it, vi } from "vitest";
import type { RunningCluster } from "../cluster/cluster";
import { Evacuation } from "./evacuation";

vi.mock("../cluster/ssh-targets");
// As Mesos answers once it has dropped a slave that is switched off.
vi.mock("@drover/lib/mesos/operator", () => ({
  MesosOperator: class {
    agentOf = async () => undefined;
    registeredAgents = async () => [];
  },
}));

const slave = { hostname: "slave-001", address: "10.0.0.21" };

function evacuationWith(persistentVolumes: () => Promise<object[]>): Evacuation {
  const marathon = { apps: async () => [], call: async () => [], info: async () => ({}), persistentVolumes };
  const cluster = { link: {}, marathon, request: async () => ({ get_agents: {} }) };
  return new Evacuation(cluster as unknown as RunningCluster, [slave]);
}

const volumeOn = (host: string) => async () => [{ persistenceIds: ["db#data#1"], host, agentId: "a", attributes: [] }];

it("keeps a slave that is switched off and has a suspended app's volume", async () => {
  const evacuation = evacuationWith(volumeOn(slave.address));
  const problem = '"data" of app /db (db#data#1) cannot move: slave-001 is unreachable';
  expect(await evacuation.problems()).toEqual([expect.stringContaining(problem)]);
  await expect(evacuation.run(0)).rejects.toThrow(problem);
});

it("keeps such a slave while its volumes cannot be listed", async () => {
  const evacuation = evacuationWith(() => Promise.reject(new Error("no leader")));
  await expect(evacuation.run(0)).rejects.toThrow("Marathon is not responding (no leader)");
});

it("allows removing such a slave when the volumes are on other slaves", async () => {
  await expect(evacuationWith(volumeOn("10.0.0.20")).run(0)).resolves.toBeUndefined();
});
