import fc from "fast-check";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { apps, pods } from "../test/any-definition";
import { SimulatedMarathon } from "../test/simulated-marathon";

vi.mock("@drover/lib/mesos/scheduler", () => import("../test/simulated-mesos"));

let marathon: SimulatedMarathon;
beforeAll(async () => {
  marathon = await SimulatedMarathon.start({ MARATHON_ZK_MAX_VERSIONS: "2" });
});
afterAll(() => marathon.close());

/** Runs `check` for definitions that Marathon accepts. Each starts without apps, and is read back by a new leader. */
async function forAccepted(definitions: fc.Arbitrary<object>, path: string, check: () => Promise<void>): Promise<void> {
  const property = fc.asyncProperty(definitions, async (definition) => {
    const { status } = await marathon.call("PUT", `${path}?force=true`, definition);
    fc.pre(status !== 422);
    try {
      await marathon.failOver();
      await check();
    } finally {
      await marathon.ok("DELETE", "/v2/groups/shop?force=true");
      await marathon.settle();
    }
  });
  await fc.assert(property, { seed: 31, numRuns: 100, maxSkipsPerRun: 2 });
}

/** Sends what `GET` returns back with `PUT`, and expects that no app or pod gets a new version. */
async function expectNoChange(path: string, unwrap = (body: { app?: unknown }): unknown => body): Promise<void> {
  const before = marathon.leader.state.root.specs;
  await marathon.ok("PUT", `${path}?partialUpdate=false`, unwrap(await marathon.ok("GET", path)));
  expect(marathon.leader.state.root.specs).toEqual(before);
}

it("an exported app deploys again with no change, alone and in its groups", () =>
  forAccepted(apps, "/v2/apps/shop/web/app", async () => {
    await expectNoChange("/v2/apps/shop/web/app", ({ app }) => app);
    await expectNoChange("/v2/groups/shop");
    await expectNoChange("/v2/groups");
  }));

it("an exported pod deploys again with no change, alone and in its group", () =>
  forAccepted(pods, "/v2/pods/shop/web/pod", async () => {
    await expectNoChange("/v2/pods/shop/web/pod");
    await expectNoChange("/v2/groups/shop");
  }));
