import * as compute from "@pulumi/azure-native/compute";
import * as pulumi from "@pulumi/pulumi";
import type { ScaleSetInputs } from "../../../operations/drain/scale-set-change";
import { childName } from "../../../plugins/drover/sdk/names";
import { defaultSizes, ephemeralPlacement, upgradeBatchPercent } from "../../../stacks/clouds/azure";
import type { PlannedPool } from "../../../stacks/environment";
import { firstBootScript } from "../../../templates/azure/first-boot-script";
import { placeholders } from "../../../templates/cloud-init/placeholders";
import { awaitFetchKeys, configFetcher, poolConfigName } from "../../../templates/machine/catch-up";
import { adminUser } from "../../../templates/machine/ssh";
import type { ScaleSetSupport } from "../../cloud";
import type { CloudParts } from "../../machines/machine";
import type { UserData } from "../../machines/user-data";
import { resourceName } from "../settings";
import type { SlaveBalancer } from "./balancers";
import { type EarlierModel, earlierModel, modelScript, modelUserData } from "./earlier-model";
import { diagnosticsProfile, guestAgent, linuxProfile, securityProfile } from "./machines";
import { placed, type Scope } from "./scope";

/** What the pools share. */
export interface PoolBase {
  subnetId: pulumi.Output<string>;
  balancer: SlaveBalancer;
  identity: pulumi.Output<string>;
  /** What must exist before the first slave boots. */
  after: pulumi.Resource[];
  support: ScaleSetSupport;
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

/** Runs a script with secrets. Azure encrypts an extension's protected settings and never returns them. */
function keysExtension(script: pulumi.Output<string>) {
  return {
    name: "secrets",
    publisher: "Microsoft.Azure.Extensions",
    type: "CustomScript",
    typeHandlerVersion: "2.1",
    autoUpgradeMinorVersion: true,
    protectedSettings: { script },
  };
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

/** The inputs whose change replaces the members, as far as they depend only on settings. */
function hardwareOf({ environment, settings }: Scope, pool: PlannedPool) {
  const size = pool.size ?? environment.machines.slave.size ?? defaultSizes.slave;
  const storageProfile = { imageReference: settings.image, osDisk: rootDisk(size, environment.machines.slave.diskGb) };
  return {
    sku: { name: size, tier: "Standard", capacity: pool.slaves.length },
    zones: pool.zones.length > 0 ? [...pool.zones] : undefined,
    virtualMachineProfile: { storageProfile },
  };
}

function scaleSetArgs(
  scope: Scope,
  pool: PlannedPool,
  base: PoolBase,
  userData: UserData,
  earlier: pulumi.Output<EarlierModel | undefined>,
  recorded: Promise<ScaleSetInputs | undefined>,
): compute.VirtualMachineScaleSetArgs {
  const { environment } = scope;
  const part = partOf(pool);
  const hardware = hardwareOf(scope, pool);
  const { sku, zones, virtualMachineProfile } = hardware;
  // The first machines are the last to be removed, so most resizes of the core leave the model as it is.
  const core = environment.core.slice(0, 3).map(({ address }) => address);
  const parts = [awaitFetchKeys("walinuxagent.service"), configFetcher(poolConfigName(pool.name), core)];
  const bootstrap = userData.of(placeholders.hostname, { ...guestAgent, parts });
  const customData = pulumi
    .all([earlier, bootstrap])
    .apply(async ([model, text]) => model?.customData ?? modelUserData(await recorded, hardware, text));
  const script = pulumi
    .all([customData, base.support.fetchKeys])
    .apply(async ([data, keys]) => modelScript(await recorded, hardware, data, firstBootScript(keys)));
  const extensions = { extensions: [keysExtension(script)] };
  return {
    ...placed(scope, part),
    vmScaleSetName: resourceName(environment, part),
    orchestrationMode: "Uniform",
    sku,
    zones,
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
        customData,
        linuxConfiguration: linuxProfile(userData.sshPublicKey),
      },
      ...virtualMachineProfile,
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
      extensionProfile: earlier.apply((model) =>
        model ? pulumi.secret(model.extensionProfile as typeof extensions) : pulumi.output(extensions),
      ),
      securityProfile,
      diagnosticsProfile,
    },
  };
}

/** Creates a scale set for each pool. A change of the model replaces all members, so it holds only the bootstrap. */
export function slavePools(
  scope: Scope,
  base: PoolBase,
  userData: UserData,
  added: CloudParts,
): compute.VirtualMachineScaleSet[] {
  const { guards, configure } = base.support;
  const planned = scope.environment.pools.map((pool) => {
    const recorded = guards.recordedScaleSet(pool.name);
    const earlier = pulumi.output(
      Promise.all([recorded, guards.unchangedKeys()]).then(([inputs, keys]) =>
        earlierModel(inputs, hardwareOf(scope, pool), keys),
      ),
    );
    return {
      pool,
      earlier,
      exists: recorded.then(Boolean),
      args: scaleSetArgs(scope, pool, base, userData, earlier, recorded),
    };
  });
  const checked = guards.checkChanges(Object.fromEntries(planned.map(({ pool, args }) => [pool.name, args])));
  return planned.map(({ pool, earlier, exists, args }) => {
    const config = configure(pool, added, { exists, revision: earlier.apply((model) => model?.revision) });
    const dependsOn = checked.apply(() => [...base.after, config]);
    // Its name is fixed, so a replacement that was created first would overwrite it before its guard runs.
    const opts = { ...scope.opts, dependsOn, deleteBeforeReplace: true, customTimeouts: { update: upgradeTimeout } };
    const scaleSet = new compute.VirtualMachineScaleSet(childName(scope.opts, partOf(pool)), args, opts);
    guards.guardDeletion(pool.name, scaleSet);
    return scaleSet;
  });
}
