import { beforeEach, expect, it, vi } from "vitest";
import type { Operation } from "../../../operations/operation";
import type { Environment } from "../../../stacks/environment";
import { inBlockStore } from "../block-store/store";
import { type BlockVolumeInputs, blockVolume } from "./block-volume";

vi.mock("../block-store/store");
beforeEach(() => vi.resetAllMocks());

const store = { volume: "store", image: "driver" };
const pgdata: BlockVolumeInputs = { name: "pgdata", sizeGb: 1, fs: "ext4", store };
const updateWith = (blockVolumes: object): Operation => ({
  kind: "update",
  environment: { blockVolumes } as Environment,
});

it("keeps a volume that is still declared when Pulumi replaces its resource", async () => {
  await blockVolume.remove?.(pgdata, () => {}, updateWith({ pgdata: { sizeGb: 1 } }));
  expect(inBlockStore).not.toHaveBeenCalled();
});

it.each([
  ["an update no longer declares it", updateWith({})],
  ["the stack is destroyed", { kind: "destroy" } as const],
])("deletes a volume when %s", async (_when, operation) => {
  await blockVolume.remove?.(pgdata, () => {}, operation);
  expect(inBlockStore).toHaveBeenCalledWith(store, "remove", "pgdata");
});
