import type { VolumeInspectInfo } from "dockerode";
import { explainEngineError, isEngineError, unlessMissing } from "../../../operations/docker/engine-errors";
import { requestBody } from "../../../operations/docker/request-body";
import { poll } from "../../../operations/docker/wait";
import { labelList, labelMap } from "../schema/labels";
import { type VolumeInputs, volumeInputs } from "../schema/volume";
import { adoptable, type ReadBack, readBack } from "./read-back";
import type { ResourceType, State } from "./resource";

/** How long the delete of a volume waits until no container uses it, in milliseconds. */
const RELEASE_LIMIT_MS = 30_000;

/** What the official plugin reads back of a volume: all there is. */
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
    let refusal: unknown;
    const removed = await poll(RELEASE_LIMIT_MS, 500, signal, async () => {
      try {
        await unlessMissing(docker.getVolume(id).remove());
        return true;
      } catch (error) {
        // A container that is being removed at this moment still holds its volumes.
        if (!isEngineError(error) || error.statusCode !== 409) throw error;
        refusal = error;
        return undefined;
      }
    });
    if (removed === undefined) throw explainEngineError(`cannot remove volume "${id}"`, host, refusal);
  },
};

function stateOf(info: VolumeInspectInfo, known: object): State {
  return { id: info.Name, outputs: readBack(volumeReadBack, volumeInputs, info, known) };
}
