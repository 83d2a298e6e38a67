import { describe, expect, it } from "vitest";
import { shipped, withPolicy } from "./support/environment";
import { testProject } from "./support/test-project";

describe("plain pulumi on a test cluster in a cloud", async () => {
  const without = {
    ...shipped("openstack"),
    "drover:purpose": "test",
    "drover:core": { ops100: { id: 1 } },
    "drover:slaves": 1,
  };
  const project = await testProject("openstack", { ...without, "drover:blockVolumes": { pgdata: { sizeGb: 1 } } });
  const up = (...args: string[]) => project.run("up", "--yes", "--skip-preview", ...args);

  it("changes nothing while the update would delete a volume that is not named, also with --target", async () => {
    expect(await up()).toMatchObject({ ok: true });
    const before = project.store.all();
    project.configure(withPolicy({ ...without, "drover:slaves": 2 }, { deleteData: ["volume:other"] }));
    for (const args of [[], ["--target", "**::volume-pgdata"]]) {
      const { ok, output } = await up(...args);
      expect(output).toContain("volume:pgdata: the block volume pgdata");
      expect(output.match(/--delete-data volume:pgdata/g)).toHaveLength(1);
      expect(ok).toBe(false);
      expect(project.store.all()).toEqual(before);
    }
  });

  it("deletes the volume once it is named", async () => {
    project.configure(withPolicy(without, { deleteData: ["volume:pgdata"] }));
    expect(await up()).toMatchObject({ ok: true });
    expect(project.resourceNames("volume:Volume")).toEqual(["ops100-data"]);
  });
});
