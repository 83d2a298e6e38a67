import * as blockstorage from "@pulumi/openstack/blockstorage";
import type { input } from "@pulumi/openstack/types";
import * as pulumi from "@pulumi/pulumi";
import { childName } from "../../../plugins/drover/sdk/names";
import { volumeZones } from "../../../stacks/clouds/openstack";
import { parseUrn } from "../../../stacks/cluster-resources";
import { recordedCluster } from "../../recorded-cluster";
import { resourceName, tagsOf } from "../settings";
import { type Scope, volumeTimeouts } from "./scope";

type BlockDevice = input.compute.InstanceBlockDevice;

interface Recorded {
  urn: string;
  id?: string;
  inputs?: { blockDevices?: { uuid?: string }[] };
}

interface Machine {
  hostname: string;
  zone?: string;
}

const types = { instance: "openstack:compute/instance:Instance", volume: "openstack:blockstorage/volume:Volume" };

const bootDevice = { bootIndex: 0, deleteOnTermination: true };

/**
 * The machines' root disks: the image, or a volume that is created from it and that Nova deletes with the machine.
 *
 * Nova waits three minutes for a volume that it creates (`block_device_allocate_retries`), and Cinder converts the image
 * again for each encrypted one. Many new machines at once can miss that deadline, so with `createBootVolumes` the stack
 * creates their volumes. Pulumi cannot replace a volume because its machine is replaced, so Nova still creates those of
 * replacements, which are few at a time.
 */
export class RootDisks {
  /** Boots from the image, or from a volume that Nova creates from it. */
  readonly fromImage: BlockDevice;
  private readonly recorded: Promise<Recorded[]> | undefined;

  /** @param prefixes of the cluster's resource names */
  constructor(
    private readonly scope: Scope,
    private readonly imageId: pulumi.Output<string>,
    prefixes: readonly string[],
  ) {
    const { bootVolumeGb, volumeType, createBootVolumes } = scope.settings;
    const target = bootVolumeGb
      ? { destinationType: "volume", volumeSize: bootVolumeGb, volumeType }
      : { destinationType: "local" };
    this.fromImage = { ...bootDevice, uuid: imageId, sourceType: "image", ...target };
    this.recorded = createBootVolumes ? recordedCluster(prefixes) : undefined;
  }

  /** The first block device of a machine. @param dependsOn what its volume waits for */
  of(machine: Machine, dependsOn: pulumi.Resource[] = []): pulumi.Input<BlockDevice> {
    const { bootVolumeGb } = this.scope.settings;
    if (!this.recorded || !bootVolumeGb) return this.fromImage;
    const declare = (name: string) => this.volume(name, machine, bootVolumeGb, dependsOn);
    const device = this.recorded.then((recorded): pulumi.Input<BlockDevice> => {
      const { hostname } = machine;
      const instance = ofType(recorded, types.instance).find((each) => nameOf(each) === hostname);
      const volumes = ofType(recorded, types.volume).filter(
        (each) => nameOf(each).replace(/-\d+$/, "") === volumeName(hostname),
      );
      if (!instance) {
        // A recorded volume may have failed, have been deleted with an earlier machine, or have outdated settings.
        if (volumes.length > 0) void pulumi.log.warn(leftoverWarning(hostname, volumes));
        return fromVolume(declare(unusedName(hostname, volumes)).id);
      }
      const used = volumes.find(({ id }) => id === instance.inputs?.blockDevices?.[0]?.uuid);
      if (!used) return this.fromImage;
      // The id is new if a refresh in this update has found that the volume was deleted with its machine.
      return declare(nameOf(used)).id.apply((id) => (id === used.id ? this.fromImage : fromVolume(id)));
    });
    return pulumi.output(device) as pulumi.Output<BlockDevice>;
  }

  private volume(name: string, { hostname, zone }: Machine, size: number, dependsOn: pulumi.Resource[]) {
    const { environment, settings, opts } = this.scope;
    return new blockstorage.Volume(
      childName(opts, name),
      {
        name: `${resourceName(environment, hostname)}-boot`,
        size,
        imageId: this.imageId,
        volumeType: settings.volumeType,
        availabilityZone: zone && volumeZones(settings).includes(zone) ? zone : undefined,
        metadata: tagsOf(environment, "boot"),
      },
      {
        ...opts,
        ...volumeTimeouts,
        dependsOn,
        ignoreChanges: ["size", "imageId", "volumeType", "availabilityZone"],
        // Cinder refuses to delete a volume that has a snapshot or a soft-deleted server, which would stop every update.
        retainOnDelete: true,
      },
    );
  }
}

function fromVolume(uuid: pulumi.Input<string>): BlockDevice {
  return { ...bootDevice, uuid, sourceType: "volume", destinationType: "volume" };
}

const ofType = (recorded: readonly Recorded[], type: string): Recorded[] =>
  recorded.filter(({ urn }) => parseUrn(urn).type === type);

const nameOf = ({ urn }: Recorded): string => parseUrn(urn).name;

/** No host name can make it look like a data volume's, `<host>-data` or `volume-<name>`. */
const volumeName = (hostname: string): string => `boot-${hostname}-disk`;

/** Only an update that succeeds drops old records, so there can be several. */
function unusedName(hostname: string, volumes: readonly Recorded[]): string {
  let name = volumeName(hostname);
  for (let i = 2; volumes.map(nameOf).includes(name); i++) name = `${volumeName(hostname)}-${i}`;
  return name;
}

function leftoverWarning(hostname: string, volumes: readonly Recorded[]): string {
  const ids = volumes.map(({ id }) => id).join(" ");
  return `${hostname} gets a new boot volume. If its earlier ones still exist, delete them: openstack volume delete ${ids}`;
}
