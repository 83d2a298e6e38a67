import { formattedTag, volumeTags } from "@drover/lib/block-volume";
import type { RoleDefinition } from "@pulumi/azure-native/authorization";
import * as compute from "@pulumi/azure-native/compute";
import { ResourceGroup } from "@pulumi/azure-native/resources";
import * as pulumi from "@pulumi/pulumi";
import { childName } from "../../../plugins/drover/sdk/names";
import { resourceGroups } from "../../../stacks/clouds/azure";
import type { Environment } from "../../../stacks/environment";
import { invalidSetting } from "../../../stacks/invalid-setting";
import { dropProbeResets } from "../../../templates/azure/probe-resets";
import { registryLogin } from "../../../templates/azure/registry-login";
import { terminationNotice } from "../../../templates/azure/termination-notice";
import { proxyVariables } from "../../../templates/cloud-init/mirrors";
import type { ConfigPart } from "../../../templates/machine/config";
import { bypassResolved } from "../../../templates/machine/resolver";
import type { BuildRecord } from "../../build-record";
import type { Cloud, PublicEndpoint, ScaleSetSupport, Slaves } from "../../cloud";
import type { Bastion, CoreMachine } from "../../machines/machine";
import type { UserData } from "../../machines/user-data";
import { mirrorsOf } from "../../mirrors";
import { importable, keptIf } from "../../retention";
import { declaredVolume } from "../../storage/block-volume";
import { keepsBlockVolumes, type PlannedVolume } from "../../storage/declared-volumes";
import { publishImages } from "../publish";
import { commonProblems, resourceName, sectionOf, tagsOf } from "../settings";
import { allowVolumes, type Identities, identities, type OwnRegistry, ownRegistry, volumesRole } from "./access";
import { type PublicBalancer, publicBalancer, slaveBalancer } from "./balancers";
import { azureResolver, bastionMachine, coreAvailabilitySet, coreMachine } from "./machines";
import { type ClusterNetwork, clusterNetwork, longestPrefix, slaveAddressCount } from "./network";
import { slavePools } from "./scale-set";
import { placed, type Scope } from "./scope";

export interface AzureCloudArgs {
  environment: Environment;
}

/** Azure: individual core machines, and a scale set for each slave pool. */
export class AzureCloud extends pulumi.ComponentResource implements Cloud {
  static readonly check = check;
  readonly resolvers = [azureResolver];
  readonly plansSlaves = false;
  pullAfter: pulumi.Resource[] = [];

  private readonly environment: Environment;
  private readonly scope: Scope;
  /** The resource group that slaves may change. It holds the scale sets and block volumes. */
  private readonly slaveScope: Scope;
  private readonly network: ClusterNetwork;
  private readonly endpoint: PublicBalancer;
  private readonly identities: Identities;
  private readonly volumesRole: RoleDefinition;
  private core: readonly CoreMachine[] = [];
  /** Undefined when the environment sets `drover:registry`. */
  private readonly registry: OwnRegistry | undefined;
  /** Slaves must be deleted before the volumes that they use. */
  private readonly blockVolumes: pulumi.Resource[] = [];

  constructor(name: string, { environment }: AzureCloudArgs, opts?: pulumi.ComponentResourceOptions) {
    const settings = sectionOf(environment, "azure");
    super("drover:clouds:AzureCloud", name, {}, opts);
    this.environment = environment;
    const scopeOf = (part: string, resourceGroupName: string): Scope => {
      const group = new ResourceGroup(
        childName({ parent: this }, part),
        { resourceGroupName, location: settings.location, tags: tagsOf(environment, "group") },
        // Deleting a group deletes everything in it, including retained disks.
        { parent: this, ...keptIf(keepsBlockVolumes(environment)), ...importable },
      );
      return { environment, settings, group, opts: { parent: this } };
    };
    const groups = resourceGroups(environment.name, settings.resourceGroup);
    this.scope = scopeOf("group", groups.main);
    this.slaveScope = scopeOf("slaves-group", groups.slaves);
    this.network = clusterNetwork(this.scope);
    this.endpoint = publicBalancer(this.scope);
    this.identities = identities({ core: this.scope, slaves: this.slaveScope });
    this.volumesRole = volumesRole(this.scope, this.slaveScope);
    this.registry = environment.registry ? undefined : ownRegistry(this.scope, this.identities);
  }

  publish(build: BuildRecord, needed: readonly string[]): BuildRecord {
    const { server = "", username, password } = this.environment.registry ?? {};
    const login = username && password ? { username, password } : undefined;
    const published = publishImages(build, needed, this.registry ?? { server, login }, { parent: this });
    this.pullAfter = [...published.pushed, ...(this.registry?.grants ?? [])];
    return published.build;
  }

  bastion(userData: UserData): Bastion {
    return bastionMachine(this.scope, this.network.bastion, userData);
  }

  coreMachines(userData: UserData): CoreMachine[] {
    const { scope, network, endpoint } = this;
    const base = {
      subnetId: network.core,
      poolId: endpoint.poolId,
      identity: this.identities.core.id,
      availabilitySet: scope.settings.zones.length > 0 ? undefined : coreAvailabilitySet(scope),
    };
    const login = this.registryLogin("core");
    this.core = this.environment.core.map((planned) => coreMachine(scope, base, planned, userData, login));
    return [...this.core];
  }

  createLoadBalancer(): PublicEndpoint {
    const address = this.endpoint.address.ipAddress.apply((text) => text ?? "");
    return { address, httpPort: 80, httpsPort: 443, instance: this.endpoint.balancer.id };
  }

  blockVolume(volume: PlannedVolume): void {
    this.blockVolumes.push(managedDisk(this.slaveScope, volume));
  }

  slaves(userData: UserData, support: ScaleSetSupport): Slaves {
    const machines = this.core.map(({ resource }) => resource);
    const volumes = allowVolumes(
      this.slaveScope,
      this.network.slaves,
      this.volumesRole,
      this.identities.slaves,
      machines,
    );
    const base = {
      subnetId: this.network.slaves,
      balancer: slaveBalancer(this.slaveScope, this.network.slaves),
      identity: this.identities.slaves.id,
      support,
      after: [...this.pullAfter, ...this.blockVolumes, ...volumes],
    };
    const { clientId } = this.identities.slaves;
    const notice = terminationNotice(this.environment.core.map(({ address }) => address));
    // Probes come from the resolver's address.
    const probe = dropProbeResets(azureResolver);
    const pools = slavePools(this.slaveScope, base, userData, {
      parts: [bypassResolved, ...this.registryLogin("slaves"), notice, probe],
      volumesEnv: clientId.apply((id) => ({ VOLUMES_AZURE_CLIENT_ID: id })),
    });
    return {
      machines: [],
      number: this.environment.slaves.length,
      instances: pools.map(({ id }) => id),
    };
  }

  /** Logs the machines of a role in to the stack's registry. */
  private registryLogin(role: keyof Identities): pulumi.Output<ConfigPart>[] {
    const { registry, environment } = this;
    if (!registry) return [];
    const proxy = proxyVariables(mirrorsOf(environment));
    return [this.identities[role].clientId.apply((clientId) => registryLogin(registry.server, clientId, proxy))];
  }
}

/** The longest name of a virtual machine. */
const nameLimit = 64;

/** Reports all settings that Azure cannot provide. */
function check(environment: Environment): void {
  sectionOf(environment, "azure");
  const { subnet, core, pools, slaves } = environment;
  const problems = commonProblems(environment);
  problems.unless(
    subnet.prefix <= longestPrefix,
    invalidSetting("network.subnet", subnet.cidr, `Azure needs three subnets; use /${longestPrefix} or larger`),
  );
  problems.unless(
    subnet.prefix > longestPrefix || slaves.length <= slaveAddressCount(subnet),
    `drover:network.subnet: ${subnet.cidr} is too small: slaves have half of it, ${slaveAddressCount(subnet)} addresses, but need ${slaves.length}`,
  );
  const checkName = (setting: string, machine: string) => {
    const name = resourceName(environment, machine);
    problems.unless(
      name.length <= nameLimit,
      `drover:${setting}: ${name} has ${name.length} characters and Azure allows ${nameLimit}`,
    );
  };
  for (const { hostname } of core) checkName(`core.${hostname}`, hostname);
  for (const pool of pools) {
    // A member's name is its scale set's with its instance id.
    const lastId = pool.slaves.length - 1;
    if (lastId >= 0) checkName(`pools.${pool.name}`, `pool-${pool.name}_${lastId}`);
    problems.unless(
      /^[a-z][a-z0-9-]{0,40}$/.test(pool.name),
      `drover:pools.${pool.name}: on Azure, a pool's name must start with a letter and have at most 41 characters`,
    );
  }
  problems.throw();
}

/** A declared block volume, with the name and tags that the volume driver searches for. */
function managedDisk(scope: Scope, volume: PlannedVolume): compute.Disk {
  const { environment, opts } = scope;
  const { name, sizeGb, fs, type, zone, protect } = volume;
  const place = placed(scope, "block-volume");
  return new compute.Disk(
    childName(opts, `volume-${name}`),
    {
      ...place,
      tags: { ...place.tags, ...volumeTags(environment.name, fs) },
      diskName: name,
      sku: type === undefined ? undefined : { name: type },
      diskSizeGB: sizeGb,
      creationData: { createOption: "Empty" },
      zones: zone === undefined ? undefined : [zone],
      networkAccessPolicy: "DenyAll",
      publicNetworkAccess: "Disabled",
    },
    {
      ...opts,
      ...keptIf(protect),
      ...importable,
      dependsOn: declaredVolume(volume, { parent: opts.parent }),
      // The volume driver sets this tag.
      ignoreChanges: [`tags["${formattedTag}"]`],
    },
  );
}
