import { appOf } from "@drover/lib/marathon/test/sample-app";
import { expect, it } from "vitest";
import { upgradeLimits } from "../../../services/marathon/deployments/instance-changes";
import { SimulatedOffers } from "../../../services/marathon/test/simulated-offers";

/** Simulates the two recorded agents, with their racks as the attribute `zone`. */
async function placed(app: object) {
  const offers = new SimulatedOffers(["r1", "r2"].map((zone) => ({ zone, capacity: 12 })));
  offers.enqueue(appOf({ portDefinitions: [], ...app }));
  const counts = await offers.settle();
  const unused = offers.queue.describe(Date.now()).flatMap(({ lastUnusedOffers }) => lastUnusedOffers);
  return { counts, reasons: unused.map(({ reason }) => reason) };
}

it.each([
  ["attribute-missing", [["nope", "UNIQUE"]], 1, [0, 0]],
  ["cluster-r2", [["zone", "CLUSTER", "r2"]], 2, [0, 2]],
  ["cluster", [["zone", "CLUSTER"]], 4, [4, 0]],
  ["group-by", [["zone", "GROUP_BY", "2"]], 4, [2, 2]],
  ["hostname-like", [["hostname", "LIKE", "node0"]], 2, [2, 0]],
  ["is", [["zone", "IS", "r2"]], 2, [0, 2]],
  ["like", [["zone", "LIKE", "r1"]], 3, [3, 0]],
  ["max-per", [["zone", "MAX_PER", "1"]], 3, [1, 1]],
  ["none", [], 4, [2, 2]],
  ["unique", [["hostname", "UNIQUE"]], 3, [1, 1]],
  ["unlike", [["zone", "UNLIKE", "r1"]], 3, [0, 3]],
])("instances are placed as upstream did: placement/%s", async (_, constraints, instances, counts) => {
  expect((await placed({ constraints, instances })).counts).toEqual(counts);
});

it.each([
  ["cpus", { cpus: 1_000 }, "InsufficientCpus"],
  ["mem", { mem: 900_000 }, "InsufficientMemory"],
  ["disk", { disk: 9_000_000 }, "InsufficientDisk"],
  ["port", { portDefinitions: [{ port: 80 }], requirePorts: true }, "InsufficientPorts"],
  ["role", { acceptedResourceRoles: ["*"], constraints: [["hostname", "LIKE", "nothing"]] }, "UnfulfilledConstraint"],
])("offers are declined for upstream's reasons: placement/rejected-%s", async (_, app, reason) => {
  expect((await placed(app)).reasons).toEqual([reason, reason]);
});

/** For four instances: the minimum serving and the maximum total tasks at any time in the recording. */
it.each([
  ["upgrades/1-1", 1, 1, 4, 8],
  ["upgrades-mesos-checks/0-0", 0, 0, 0, 4],
  ["upgrades-mesos-checks/1-0", 1, 0, 4, 5],
  ["upgrades-mesos-checks/1-quarter", 1, 0.25, 4, 5],
  ["upgrades-mesos-checks/half-0", 0.5, 0, 2, 4],
])("an upgrade has upstream's bounds: %s", (_, minimumHealthCapacity, maximumOverCapacity, fewest, most) => {
  const limits = upgradeLimits(4, { minimumHealthCapacity, maximumOverCapacity });
  expect(limits).toEqual({ minimumHealthy: fewest, capacity: most });
});
