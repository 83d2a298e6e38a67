import { retry } from "@drover/lib/poll";
import type { VolumeInspectInfo } from "dockerode";
import { requestBody } from "../../../operations/docker/docker-host";
import { explainEngineError, isEngineError, unlessMissing } from "../../../operations/docker/engine-errors";
import { labelList, labelMap, labels } from "../schema/labels";
import { objectName } from "../schema/rules";
import { map, optional, string, unsupported, type ValuesOf } from "../schema/types";
import { adoptable, type ReadBack, readBack } from "./read-back";
import type { ResourceType, State } from "./resource";

export const volumeInputs = {
  cluster: unsupported("cluster volumes need a swarm; remove `cluster`"),
  driver: optional(string),
  driverOpts: optional(map),
  labels: optional(labels),
  name: optional(string, { rule: objectName }),
};

export type VolumeInputs = ValuesOf<typeof volumeInputs>;

/** How long a delete waits for containers to release the volume. */
const RELEASE_TIMEOUT_MS = 30_000;

/** The official plugin reads back every field of a volume. */
export const volumeReadBack: ReadBack<VolumeInspectInfo, object> = {
  driver: ({ Driver }) => Driver,
  driverOpts: ({ Options }) => Options,
  labels: ({ Labels }) => labelList(Labels),
  mountpoint: ({ Mountpoint }) => Mountpoint,
  name: ({ Name }) => Name,
};

export const volume: ResourceType<VolumeInputs> = {
  inputs: volumeInputs,
  autoNamed: true,
  computed: ["driver", "mountpoint"],

  async create({ connection: { docker }, host }, inputs) {
    const name = inputs.name ?? "";
    const existing = await unlessMissing<VolumeInspectInfo>(docker.getVolume(name).inspect());
    if (existing !== undefined) return adoptable("volume", stateOf(existing, inputs), inputs, volume, host);
    try {
      await docker.createVolume(
        requestBody({
          Name: name,
          Driver: inputs.driver ?? "local",
          DriverOpts: inputs.driverOpts ?? {},
          Labels: labelMap(inputs.labels),
        }),
      );
      return stateOf(await docker.getVolume(name).inspect(), inputs);
    } catch (error) {
      throw explainEngineError(`cannot create volume "${name}"`, host, error);
    }
  },

  async read({ connection: { docker } }, id, known) {
    const info = await unlessMissing<VolumeInspectInfo>(docker.getVolume(id).inspect());
    return info && stateOf(info, known);
  },

  async delete({ connection: { docker }, host, signal }, id) {
    // A container that is being removed still holds its volumes.
    const retryIf = (error: unknown) => isEngineError(error) && error.statusCode === 409;
    const options = { timeoutMs: RELEASE_TIMEOUT_MS, intervalMs: 500, signal, retryIf };
    await retry(() => unlessMissing(docker.getVolume(id).remove()), options).catch((error) => {
      throw retryIf(error) ? explainEngineError(`cannot remove volume "${id}"`, host, error) : error;
    });
  },
};

function stateOf(info: VolumeInspectInfo, known: object): State {
  return { id: info.Name, outputs: readBack(volumeReadBack, volumeInputs, info, known) };
}
