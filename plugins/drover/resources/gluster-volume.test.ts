import { beforeEach, expect, it, vi } from "vitest";
import { GlusterServer } from "../../../operations/gluster/server";
import { environmentOf } from "../../../stacks/environment";
import { glusterVolume } from "./gluster-volume";

const connect = vi.spyOn(GlusterServer, "connect").mockRejectedValue(new Error("unreachable"));
beforeEach(() => void connect.mockClear());

const gv0 = { name: "gv0", brickFolder: "/bricks/gv0", servers: [{ hostname: "ops100" }], retain: false };
const disabled = { "drover:sharedVolume": '{"enabled":false}' };
const removeIn = (config: Record<string, string>) =>
  glusterVolume.remove(gv0, () => {}, { kind: "update", environment: environmentOf("shop", config) });

it("keeps a shared volume that is still enabled when Pulumi replaces its resource", async () => {
  await removeIn({});
  expect(connect).not.toHaveBeenCalled();
});

it("deletes a disabled shared volume only when the update names it", async () => {
  await expect(removeIn(disabled)).rejects.toThrow("--delete-data shared-volume:gv0");
  expect(connect).not.toHaveBeenCalled();
  await removeIn({ ...disabled, "drover:policy": '{"deleteData":["shared-volume:gv0"]}' });
  expect(connect).toHaveBeenCalled();
});
