import * as compute from "@pulumi/azure-native/compute";
import type * as pulumi from "@pulumi/pulumi";
import { childName } from "../../../plugins/drover/sdk/names";
import { defaultSizes } from "../../../stacks/clouds/azure";
import type { PlannedPool, PlannedSlave } from "../../../stacks/environment";
import { placeholders } from "../../../templates/cloud-init/placeholders";
import { adminUser } from "../../../templates/cloud-init/user-data";
import type { MachineParts } from "../../machines/parts";
import type { PoolGuards } from "../../machines/pool-guards";
import type { UserData } from "../../machines/user-data";
import { encodedUserData } from "../../machines/user-data-limit";
import { resourceName } from "../settings";
import type { SlaveBalancer } from "./balancers";
import { diagnosticsProfile, linuxProfile, securityProfile } from "./machines";
import { placed, type Scope } from "./scope";
import { secretsExtension } from "./secrets-extension";

/** What the pools share. */
export interface PoolBase {
  subnetId: pulumi.Output<string>;
  balancer: SlaveBalancer;
  identity: pulumi.Output<string>;
  /** What must be there before the first slave boots. */
  after: pulumi.Resource[];
  guards: PoolGuards;
}

/** The least and the most that Azure takes for a share of a scale set, in percent. */
const [leastShare, wholeSet] = [5, 100];

/**
 * A changed model makes new slaves first, a batch at a time, and takes away as many old ones, which are told and drain
 * themselves, once their probe calls the new ones healthy.
 */
function upgradePolicy({ slaves }: PlannedPool, maxUnavailable: number) {
  const share = Math.floor((wholeSet * maxUnavailable) / Math.max(1, slaves.length));
  const batch = Math.min(wholeSet, Math.max(leastShare, share));
  return {
    mode: compute.UpgradeMode.Rolling,
    rollingUpgradePolicy: {
      maxSurge: true,
      maxBatchInstancePercent: batch,
      // Those of the batch count as unhealthy.
      maxUnhealthyInstancePercent: Math.max(20, batch),
      maxUnhealthyUpgradedInstancePercent: 20,
      pauseTimeBetweenBatches: "PT1M",
    },
  };
}

/** How long a slave is told before it is taken away, and how long a new one may take before its health counts. */
const terminationNotice = "PT10M";
const repairGrace = "PT30M";

/** A slave as all members of a scale set see themselves until they boot. */
function anyMember(pool: PlannedPool): PlannedSlave {
  const { hostname, address, zone } = placeholders;
  return { role: "slave", hostname, address, zone, attributes: pool.attributes };
}

/**
 * Where a size keeps an operating system that needs no disk of its own: sizes with a d have a local disk, NVMe from
 * version 6 on; those of version 3 and before with an s have a cache. Others have neither.
 */
export function ephemeralPlacement(size: string): "ResourceDisk" | "NvmeDisk" | "CacheDisk" | undefined {
  const match = /^Standard_[A-Z]+\d+(?:-\d+)?([a-z]*)(?:_v(\d+))?$/.exec(size);
  if (!match) return undefined;
  const [, letters = "", versionText = "1"] = match;
  const version = Number(versionText);
  if (letters.includes("d") && version >= 4) return version >= 6 ? "NvmeDisk" : "ResourceDisk";
  return letters.includes("s") && version <= 3 && !size.startsWith("Standard_B") ? "CacheDisk" : undefined;
}

/** The disk that a slave boots from: nothing on it is worth keeping. */
function rootDisk(size: string, diskSizeGB: number) {
  const placement = ephemeralPlacement(size);
  return placement
    ? {
        createOption: "FromImage",
        caching: compute.CachingTypes.ReadOnly,
        diskSizeGB,
        diffDiskSettings: { option: "Local", placement },
      }
    : { createOption: "FromImage", diskSizeGB, managedDisk: { storageAccountType: "Premium_LRS" } };
}

const partOf = (pool: PlannedPool): string => `pool-${pool.name}`;

function scaleSetArgs(
  scope: Scope,
  pool: PlannedPool,
  base: PoolBase,
  userData: UserData,
  parts: pulumi.Output<MachineParts>,
): compute.VirtualMachineScaleSetArgs {
  const { environment, settings } = scope;
  const part = partOf(pool);
  const size = pool.size ?? environment.machines.slave.size ?? defaultSizes.slave;
  const secrets = userData.secrets.slave;
  return {
    ...placed(scope, part),
    vmScaleSetName: resourceName(environment, part),
    orchestrationMode: "Uniform",
    sku: { name: size, tier: "Standard", capacity: pool.slaves.length },
    zones: pool.zones.length > 0 ? [...pool.zones] : undefined,
    // In zones Azure spreads over as many racks as it can; without, over five.
    platformFaultDomainCount: pool.zones.length > 0 ? 1 : 5,
    singlePlacementGroup: false,
    overprovision: false,
    identity: { type: "UserAssigned", userAssignedIdentities: [base.identity] },
    automaticRepairsPolicy: { enabled: true, gracePeriod: repairGrace, repairAction: "Replace" },
    upgradePolicy: upgradePolicy(pool, environment.maxUnavailable),
    virtualMachineProfile: {
      ...(pool.spot && { priority: "Spot", evictionPolicy: "Delete", billingProfile: { maxPrice: -1 } }),
      osProfile: {
        computerNamePrefix: `${pool.name}-`,
        adminUsername: adminUser,
        customData: userData.slave(anyMember(pool), parts).apply(encodedUserData),
        linuxConfiguration: linuxProfile(userData.sshPublicKey),
      },
      storageProfile: {
        imageReference: settings.image,
        osDisk: rootDisk(size, environment.machines.slave.diskGb),
      },
      networkProfile: {
        healthProbe: { id: base.balancer.probeId },
        networkInterfaceConfigurations: [
          {
            name: "primary",
            primary: true,
            ipConfigurations: [
              {
                name: "primary",
                primary: true,
                subnet: { id: base.subnetId },
                loadBalancerBackendAddressPools: [{ id: base.balancer.poolId }],
              },
            ],
          },
        ],
      },
      // Spot machines are told half a minute before, and Azure refuses to be asked for more.
      scheduledEventsProfile: pool.spot
        ? undefined
        : { terminateNotificationProfile: { enable: true, notBeforeTimeout: terminationNotice } },
      extensionProfile: { extensions: secrets.length > 0 ? [secretsExtension(secrets)] : [] },
      securityProfile,
      diagnosticsProfile,
    },
  };
}

/** One scale set for each pool of slaves: as many machines as its capacity says, repaired and replaced by Azure. */
export function slavePools(
  scope: Scope,
  base: PoolBase,
  userData: UserData,
  parts: pulumi.Output<MachineParts>,
): compute.VirtualMachineScaleSet[] {
  const planned = scope.environment.pools.map((pool) => ({
    pool,
    args: scaleSetArgs(scope, pool, base, userData, parts),
  }));
  const checked = base.guards.checkChanges(Object.fromEntries(planned.map(({ pool, args }) => [pool.name, args])));
  const dependsOn = checked.apply(() => base.after);
  return planned.map(({ pool, args }) => {
    // Its name is fixed, so a replacement that was created first would overwrite it before its guard is asked.
    const opts = { ...scope.opts, dependsOn, deleteBeforeReplace: true };
    const scaleSet = new compute.VirtualMachineScaleSet(childName(scope.opts, partOf(pool)), args, opts);
    base.guards.guardDeletion(pool.name, scaleSet);
    return scaleSet;
  });
}
