import * as compute from "@pulumi/azure-native/compute";
import * as network from "@pulumi/azure-native/network";
import type * as pulumi from "@pulumi/pulumi";
import { childName } from "../../../plugins/drover/sdk/names";
import { defaultSizes } from "../../../stacks/clouds/azure";
import type { PlannedCore } from "../../../stacks/environment";
import { growDataDisk } from "../../../templates/cloud-init/grow-data-disk";
import type { ConfigPart } from "../../../templates/machine/config";
import { bypassResolved } from "../../../templates/machine/resolver";
import { adminUser } from "../../../templates/machine/ssh";
import type { Bastion, CoreMachine } from "../../machines/machine";
import { base64, type UserData } from "../../machines/user-data";
import { importable, keepData } from "../../retention";
import { resourceName } from "../settings";
import { allZones, placed, type Scope } from "./scope";

/** Azure's DNS resolver, at the same address in every network. */
export const azureResolver = "168.63.129.16";

/** Azure's guest agent waits 30 minutes for an RSA host key, runs no extension meanwhile, and then reports a failure. */
export const guestAgent = { hostKeyTypes: ["ed25519", "rsa"] };

/** The data disk at LUN 0. The second link, for NVMe, comes from azure-vm-utils, which Debian has from 13 on. */
const firstDataDisk = ["/dev/disk/azure/scsi1/lun0", "/dev/disk/azure/data/by-lun/0"];

/**
 * New user data or a new image must not replace all core machines at once; `drover replace` does that one at a time.
 * Whole properties are ignored, because Pulumi would give a replacement the old value of a nested one, such as a revoked key.
 */
const pinned = ["osProfile", "storageProfile"];

/** Key authentication for the account that the user data creates. */
export function linuxProfile(sshPublicKey: pulumi.Output<string>) {
  return {
    disablePasswordAuthentication: true,
    provisionVMAgent: true,
    ssh: { publicKeys: [{ path: `/home/${adminUser}/.ssh/authorized_keys`, keyData: sshPublicKey }] },
  };
}

/** Encryption at host also covers caches and temporary disks. */
export const securityProfile = { encryptionAtHost: true };

/** Keeps the console log, for machines that fail to boot. */
export const diagnosticsProfile = { bootDiagnostics: { enabled: true } };

interface SingleMachine {
  hostname: string;
  part: string;
  zone?: string;
  size: string;
  subnetId: pulumi.Output<string>;
  /** Default: one of the subnet's. */
  address?: string;
  publicAddress?: network.PublicIPAddress;
  poolId?: pulumi.Output<string>;
  sshPublicKey: pulumi.Output<string>;
  userData: pulumi.Output<string>;
  disk?: compute.Disk;
  identity?: pulumi.Output<string>;
  availabilitySet?: compute.AvailabilitySet;
}

/** The network interface is a separate resource, so the address survives a replacement. */
function virtualMachine(scope: Scope, machine: SingleMachine): compute.VirtualMachine {
  const { environment, settings, opts } = scope;
  const { hostname, part, disk } = machine;
  const name = resourceName(environment, hostname);
  const nic = new network.NetworkInterface(
    childName(opts, hostname),
    {
      ...placed(scope, part),
      networkInterfaceName: name,
      ipConfigurations: [
        {
          name: "primary",
          subnet: { id: machine.subnetId },
          privateIPAllocationMethod: machine.address ? "Static" : "Dynamic",
          privateIPAddress: machine.address,
          publicIPAddress: machine.publicAddress && { id: machine.publicAddress.id },
          loadBalancerBackendAddressPools: machine.poolId && [{ id: machine.poolId }],
        },
      ],
    },
    opts,
  );
  return new compute.VirtualMachine(
    childName(opts, hostname),
    {
      ...placed(scope, part),
      vmName: name,
      zones: machine.zone ? [machine.zone] : undefined,
      availabilitySet: machine.availabilitySet && { id: machine.availabilitySet.id },
      hardwareProfile: { vmSize: machine.size },
      identity: machine.identity && { type: "UserAssigned", userAssignedIdentities: [machine.identity] },
      networkProfile: { networkInterfaces: [{ id: nic.id, primary: true }] },
      osProfile: {
        computerName: hostname,
        adminUsername: adminUser,
        customData: machine.userData.apply(base64),
        linuxConfiguration: linuxProfile(machine.sshPublicKey),
      },
      storageProfile: {
        imageReference: settings.image,
        osDisk: {
          name: `${name}-os`,
          createOption: "FromImage",
          deleteOption: "Delete",
          managedDisk: { storageAccountType: "Premium_LRS" },
        },
        dataDisks: disk && [
          { lun: 0, createOption: "Attach", deleteOption: "Detach", caching: "None", managedDisk: { id: disk.id } },
        ],
      },
      securityProfile,
      diagnosticsProfile,
    },
    // Another size would restart all core machines at once.
    { ...opts, deleteBeforeReplace: true, ignoreChanges: disk ? [...pinned, "hardwareProfile"] : pinned },
  );
}

/** The SSH jump host. */
export function bastionMachine(scope: Scope, subnetId: pulumi.Output<string>, userData: UserData): Bastion {
  const { environment, settings, opts } = scope;
  const hostname = "bastion";
  const publicAddress = new network.PublicIPAddress(
    childName(opts, "bastion-address"),
    {
      ...placed(scope, hostname),
      publicIpAddressName: resourceName(environment, hostname),
      publicIPAllocationMethod: "Static",
      sku: { name: "Standard" },
      zones: allZones(settings),
    },
    opts,
  );
  const machine = virtualMachine(scope, {
    hostname,
    part: hostname,
    zone: settings.zones[0],
    size: environment.machines.bastion.size ?? defaultSizes.bastion,
    subnetId,
    publicAddress,
    sshPublicKey: userData.sshPublicKey,
    userData: userData.of(hostname, { ...guestAgent, engine: false }),
  });
  const address = publicAddress.ipAddress.apply((text) => text ?? "");
  return { hostname, address, instance: machine.vmId };
}

export interface CoreBase {
  subnetId: pulumi.Output<string>;
  poolId: pulumi.Output<string>;
  identity: pulumi.Output<string>;
  /** In regions without zones. */
  availabilitySet?: compute.AvailabilitySet;
}

/** A core machine, whose address and data disk outlive it. */
export function coreMachine(
  scope: Scope,
  base: CoreBase,
  planned: PlannedCore,
  userData: UserData,
  login: readonly pulumi.Output<ConfigPart>[],
): CoreMachine {
  const { environment, settings, opts } = scope;
  const { hostname } = planned;
  const zone = settings.zones.includes(planned.zone) ? planned.zone : undefined;
  const disk = new compute.Disk(
    childName(opts, `${hostname}-data`),
    {
      ...placed(scope, "core"),
      diskName: `${resourceName(environment, hostname)}-data`,
      sku: { name: "Premium_LRS" },
      diskSizeGB: environment.machines.core.diskGb,
      creationData: { createOption: "Empty" },
      zones: zone ? [zone] : undefined,
      networkAccessPolicy: "DenyAll",
      publicNetworkAccess: "Disabled",
    },
    { ...opts, ...keepData(environment), ...importable },
  );
  const machine = virtualMachine(scope, {
    hostname,
    part: "core",
    zone,
    size: environment.machines.core.size ?? defaultSizes.core,
    subnetId: base.subnetId,
    address: planned.address,
    poolId: base.poolId,
    sshPublicKey: userData.sshPublicKey,
    userData: userData.of(hostname, { ...guestAgent, dataDisk: firstDataDisk }),
    disk,
    identity: base.identity,
    availabilitySet: base.availabilitySet,
  });
  const added = {
    parts: [bypassResolved, ...login, growDataDisk],
    dataDisk: firstDataDisk,
    fallbackResolver: azureResolver,
  };
  return { ...planned, added, instance: machine.vmId, resource: machine };
}

/** Spreads the core machines over fault domains in a region without zones. */
export function coreAvailabilitySet(scope: Scope): compute.AvailabilitySet {
  return new compute.AvailabilitySet(
    childName(scope.opts, "core"),
    {
      ...placed(scope, "core"),
      availabilitySetName: resourceName(scope.environment, "core"),
      platformFaultDomainCount: 2,
      platformUpdateDomainCount: 5,
      // Aligned: managed disks.
      sku: { name: "Aligned" },
    },
    scope.opts,
  );
}
