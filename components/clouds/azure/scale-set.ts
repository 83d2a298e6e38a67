import { createHash } from "node:crypto";
import * as compute from "@pulumi/azure-native/compute";
import type * as pulumi from "@pulumi/pulumi";
import { childName } from "../../../plugins/drover/sdk/names";
import { defaultSizes, ephemeralPlacement, upgradeBatchPercent } from "../../../stacks/clouds/azure";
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
  /** What must exist before the first slave boots. */
  after: pulumi.Resource[];
  guards: PoolGuards;
}

/** When the model changes, Azure adds a batch of new slaves, waits until they are healthy, and deletes as many old ones. */
function upgradePolicy({ slaves }: PlannedPool, maxUnavailable: number) {
  return {
    mode: compute.UpgradeMode.Rolling,
    rollingUpgradePolicy: {
      maxSurge: true,
      maxBatchInstancePercent: upgradeBatchPercent(slaves.length, maxUnavailable),
      // A broken pool must accept the upgrade that fixes it. Unhealthy new slaves still stop an upgrade.
      maxUnhealthyInstancePercent: 100,
      prioritizeUnhealthyInstances: true,
      maxUnhealthyUpgradedInstancePercent: 20,
      pauseTimeBetweenBatches: "PT1M",
    },
  };
}

/** An update lasts as long as its rolling upgrade, which has up to 20 batches. The provider's default is two hours. */
const upgradeTimeout = "12h";

/** The notice that a slave gets before it is deleted. */
const terminationNotice = "PT10M";

/** How long automatic repair ignores a new slave's health. */
const repairGrace = "PT30M";

/** Any member of the scale set, with placeholders that it fills in at boot. */
function anyMember({ attributes }: PlannedPool, revision?: string): PlannedSlave {
  const { hostname, address, zone } = placeholders;
  return {
    role: "slave",
    hostname,
    address,
    zone,
    attributes: { ...attributes, ...(revision && { drover_revision: revision }) },
  };
}

/** The prefix keeps Mesos from parsing the hash as a number. */
function revisionOf(userData: string): string {
  return `r${createHash("sha256").update(userData).digest("hex").slice(0, 12)}`;
}

/** Ephemeral where the size allows it. */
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
  customData: pulumi.Output<string>,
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
    // With zones, 1 means as many fault domains as possible.
    platformFaultDomainCount: pool.zones.length > 0 ? 1 : 5,
    singlePlacementGroup: false,
    overprovision: false,
    identity: { type: "UserAssigned", userAssignedIdentities: [base.identity] },
    automaticRepairsPolicy: { enabled: true, gracePeriod: repairGrace, repairAction: "Replace" },
    upgradePolicy: upgradePolicy(pool, environment.maxUnavailable),
    // Without this, evicted spot machines are never replaced.
    ...(pool.spot && { spotRestorePolicy: { enabled: true, restoreTimeout: "PT1H" } }),
    virtualMachineProfile: {
      ...(pool.spot && { priority: "Spot", evictionPolicy: "Delete", billingProfile: { maxPrice: -1 } }),
      osProfile: {
        computerNamePrefix: `${pool.name}-`,
        adminUsername: adminUser,
        customData: customData.apply(encodedUserData),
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
      // Spot machines get 30 seconds of notice, and Azure rejects this setting for them.
      scheduledEventsProfile: pool.spot
        ? undefined
        : { terminateNotificationProfile: { enable: true, notBeforeTimeout: terminationNotice } },
      extensionProfile: { extensions: secrets.length > 0 ? [secretsExtension(secrets)] : [] },
      securityProfile,
      diagnosticsProfile,
    },
  };
}

/**
 * Creates a scale set for each pool. Its agents report a hash of their user data as the attribute `drover_revision`, because
 * Azure reports success even when an upgrade has not applied the new user data.
 */
export function slavePools(
  scope: Scope,
  base: PoolBase,
  userData: UserData,
  parts: pulumi.Output<MachineParts>,
): { scaleSet: compute.VirtualMachineScaleSet; revision: pulumi.Output<string> }[] {
  const planned = scope.environment.pools.map((pool) => {
    const revision = userData.slave(anyMember(pool), parts).apply(revisionOf);
    const customData = revision.apply((value) => userData.slave(anyMember(pool, value), parts));
    return { pool, revision, args: scaleSetArgs(scope, pool, base, userData, customData) };
  });
  const checked = base.guards.checkChanges(Object.fromEntries(planned.map(({ pool, args }) => [pool.name, args])));
  const dependsOn = checked.apply(() => base.after);
  return planned.map(({ pool, revision, args }) => {
    // Its name is fixed, so a replacement that was created first would overwrite it before its guard runs.
    const opts = { ...scope.opts, dependsOn, deleteBeforeReplace: true, customTimeouts: { update: upgradeTimeout } };
    const scaleSet = new compute.VirtualMachineScaleSet(childName(scope.opts, partOf(pool)), args, opts);
    base.guards.guardDeletion(pool.name, scaleSet);
    return { scaleSet, revision };
  });
}
