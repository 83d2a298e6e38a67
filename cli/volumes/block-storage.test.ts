import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { exec } from "../host/exec";
import { mockDocker } from "../host/test/other-hosts";
import { BlockStorage } from "./block-storage";

vi.mock("@drover/lib/backup/machine-access", async (original) => ({
  ...(await original()),
  runScript: (_, script, timeoutMs) => exec("sh", ["-euc", script], { timeoutMs }),
}));

/** Removes a volume that a finished task's container refers to. @param onRemoval what `docker rm` does */
async function removeVolume(onRemoval) {
  const folder = mockDocker({
    cases: `ps*) [ -e $MOCK/container-is-gone ] || echo task ;;
"rm task") ${onRemoval} ;;
"volume ls"*) echo data ;;
"volume rm"*) touch $MOCK/volume-is-gone ;;`,
  });
  const storage = new BlockStorage({ core: [], slave: (slave) => slave });
  storage.inventory = async () => ({ slaves: [{ hostname: "slave-000" }], volumes: [], temporaryVolumes: [] });
  const error = await storage.remove("data").catch(({ message }) => message);
  return { error, isRemoved: existsSync(join(folder, "volume-is-gone")) };
}

it("removes a volume although Mesos removes its last container first", async () => {
  const result = await removeVolume("touch $MOCK/container-is-gone; echo 'No such container: task' >&2; exit 1");
  expect(result).toEqual({ error: undefined, isRemoved: true });
});

it("keeps a volume whose container cannot be removed", async () => {
  const result = await removeVolume("echo 'device or resource busy' >&2; exit 1");
  expect(result).toEqual({ error: expect.stringContaining("resource busy"), isRemoved: false });
});
