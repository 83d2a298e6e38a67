import { sharedVolume } from "@drover/lib/shared-volume";
import * as pulumi from "@pulumi/pulumi";
import { Certificate, GlusterVolume, type Identity } from "../../plugins/drover/sdk/resources";
import type { Environment } from "../../stacks/environment";
import type { ConfigPart } from "../../templates/machine/config";
import { storageTls } from "../../templates/storage/glusterd";
import type { Resize } from "../core/resize";
import type { CoreHost } from "../machines/core-host";
import {
  brickFolder,
  diskReserve,
  folderQuotas,
  poolOptions,
  replicasOn,
  storageNames,
  volumeOptions,
} from "./gluster-options";

/** The timeout of a change, including healing after a disk was lost. */
const timeoutSeconds = 1800;

/** The TLS files of the shared volume's servers or clients; none without TLS. */
export function storageCertificate(
  side: keyof typeof storageNames,
  environment: Environment,
  identity: Identity,
  opts: pulumi.CustomResourceOptions,
): pulumi.Output<ConfigPart>[] {
  if (!environment.sharedVolume.enabled || !environment.sharedVolume.tls) return [];
  const { caCertificate, caKey } = identity;
  const issued = new Certificate(`storage-${side}`, { caCertificate, caKey, commonName: storageNames[side] }, opts);
  const part = pulumi
    .all([issued.certificate, issued.key, identity.authorities])
    .apply(([certificate, key, authority]) => storageTls({ certificate, key, authority }));
  return [part];
}

/** Creates the shared volume on the core machines. */
export function createSharedVolume(
  environment: Environment,
  hosts: readonly CoreHost[],
  { resizes, handOver }: Resize,
  opts: pulumi.CustomResourceOptions,
): GlusterVolume {
  return new GlusterVolume(
    sharedVolume.name,
    {
      name: sharedVolume.name,
      brickFolder,
      servers: pulumi.all(hosts.map(({ ssh }) => ssh)),
      replicas: replicasOn(environment.core),
      machineIds: pulumi.all(hosts.map(({ machine }) => machine.instance)),
      resizes,
      options: volumeOptions(environment),
      poolOptions: poolOptions(environment.core),
      quotasGb: folderQuotas(environment.sharedVolume),
      reserve: diskReserve(environment),
      retain: environment.purpose === "production",
      timeoutSeconds,
    },
    { ...opts, dependsOn: [handOver, ...hosts.map(({ config }) => config)], deletedWith: hosts[0]?.machine.resource },
  );
}
