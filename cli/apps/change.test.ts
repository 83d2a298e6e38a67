import { changeApp } from "@drover/lib/marathon/change-app";
import { expect, it } from "vitest";
import { mockCluster } from "../test/cluster";

it("a change cancels the app's own deployment, but not one that includes other apps", async () => {
  const deployments = [
    { id: "own", affectedApps: ["/web"], affectedPods: [] },
    { id: "shared", affectedApps: ["/web", "/db"], affectedPods: [] },
  ];
  const locked = (id: string) => ({ status: 409, body: { message: "App is locked", deployments: [{ id }] } });
  const { cluster, asked } = await mockCluster({
    "POST /v2/apps/web/restart": [locked("own"), { body: { deploymentId: "new" } }, locked("shared")],
    "GET /v2/deployments": [{ body: deployments }],
  });
  const restart = () => changeApp(cluster.marathon, "/web", (force) => cluster.marathon.restartApp("/web", force));
  expect(await restart()).toEqual({ deploymentId: "new" });
  expect(asked.at(-1)).toBe("POST /v2/apps/web/restart?force=true");
  await expect(restart()).rejects.toThrow("web is being changed together with db. Try again");
});
