import type { Json } from "@drover/lib/framework/test/call-json";
import { waitFor } from "@drover/lib/test/wait";
import { expect, it } from "vitest";
import { base, type MarathonApi, small } from "./api";

/** The Marathon under test must have a Mesos role other than `*`. */
export function persistentVolumes(api: () => MarathonApi): void {
  const app = {
    id: `${base}/resident`,
    cmd: "date >> data/starts && sleep 1000",
    ...small,
    container: { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", persistent: { size: 16 } }] },
  };
  const volumeOf = (task: Json): string => task.localVolumes[0].persistenceId;

  it("a task gets its volume, and the app gets residency defaults", async () => {
    const [task] = await api().run(app);
    expect(task.localVolumes).toMatchObject([
      { containerPath: "data", persistenceId: expect.stringMatching(/^conformance_resident#data#/) },
    ]);
    expect(await api().app(app.id)).toMatchObject({
      residency: { relaunchEscalationTimeoutSeconds: 3600, taskLostBehavior: "WAIT_FOREVER" },
      unreachableStrategy: "disabled",
      upgradeStrategy: { minimumHealthCapacity: 0.5, maximumOverCapacity: 0 },
    });
  });

  it("a replacement task reuses the volume after a kill or an update", async () => {
    const [first] = await api().running(app.id);
    await api().call("DELETE", `/v2/apps${app.id}/tasks/${first.id}`);
    const [second] = await another(first.id);
    expect(volumeOf(second)).toBe(volumeOf(first));
    const [third] = await api().run({ ...app, env: { NEW: "1" } });
    expect(third.id).not.toBe(second.id);
    expect(volumeOf(third)).toBe(volumeOf(first));
  });

  it("wipe=true destroys the volume", async () => {
    const [task] = await api().running(app.id);
    await api().call("DELETE", `/v2/apps${app.id}/tasks/${task.id}?wipe=true`);
    const [next] = await another(task.id);
    expect(volumeOf(next)).not.toBe(volumeOf(task));
  });

  it("an update cannot change reserved resources", async () => {
    const change = await api().call("PUT", `/v2/apps${app.id}`, { mem: 64 });
    expect([change.status, JSON.stringify(change.body)]).toEqual([
      422,
      expect.stringMatching(/Resident Tasks may not change resource requirements!/),
    ]);
    const over = await api().call("PUT", `/v2/apps${app.id}`, { upgradeStrategy: { maximumOverCapacity: 1 } });
    expect(over.status).toBe(422);
    await api().remove(app.id);
  });

  function another(old: string): Promise<Json[]> {
    return waitFor(
      "another task",
      async () => {
        const tasks = await api().running(app.id);
        return tasks.length === 1 && tasks[0].id !== old ? tasks : undefined;
      },
      20_000,
    );
  }
}
