import type { RoleDefinition } from "@pulumi/azure-native/authorization";
import { ResourceGroup } from "@pulumi/azure-native/resources";
import * as pulumi from "@pulumi/pulumi";
import { childName } from "../../../plugins/drover/sdk/names";
import { resourceGroups } from "../../../stacks/clouds/azure";
import type { Environment } from "../../../stacks/environment";
import { refused } from "../../../stacks/refused";
import { registryLogin } from "../../../templates/azure/registry-login";
import { terminationNotice } from "../../../templates/azure/termination-notice";
import { proxyVariables } from "../../../templates/cloud-init/mirrors";
import type { Cloud, FrontDoor, Slaves } from "../../cloud";
import type { LocalSetUp } from "../../local-setup";
import type { Bastion, CoreMachine } from "../../machines/machine";
import { joinParts, type MachineParts } from "../../machines/parts";
import type { PoolGuards } from "../../machines/pool-guards";
import type { UserData } from "../../machines/user-data";
import { mirrorsOf } from "../../mirrors";
import { importable, keptIf } from "../../retention";
import { keepsBlockVolumes, type PlannedVolume } from "../../storage/declared-volumes";
import { publishImages } from "../publish";
import { commonProblems, resourceName, sectionOf, tagsOf } from "../settings";
import { allowVolumes, type Identities, identities, type OwnRegistry, ownRegistry, volumesRole } from "./access";
import { type FrontDoorBalancer, frontDoorBalancer, slaveBalancer } from "./balancers";
import { managedDisk } from "./block-volume";
import { azureResolver, bastionMachine, coreAvailabilitySet, coreMachine } from "./machines";
import { type ClusterNetwork, clusterNetwork, longestPrefix, slaveRoom } from "./network";
import { slavePools } from "./scale-set";
import type { Scope } from "./scope";
import { awaitExtension } from "./secrets-extension";

export interface AzureCloudArgs {
  environment: Environment;
}

/** Machines on Azure: core machines one by one, slaves in scale sets that are as large as a number says. */
export class AzureCloud extends pulumi.ComponentResource implements Cloud {
  static readonly check = check;
  readonly resolvers = [azureResolver];
  readonly plansSlaves = false;

  private readonly environment: Environment;
  private readonly scope: Scope;
  /** With the resource group of all that slaves may touch: themselves, and the tasks' volumes. */
  private readonly slaveScope: Scope;
  private readonly network: ClusterNetwork;
  private readonly door: FrontDoorBalancer;
  private readonly identities: Identities;
  private readonly volumesRole: RoleDefinition;
  private core: readonly CoreMachine[] = [];
  /** None when the environment names another. */
  private readonly registry: OwnRegistry | undefined;
  private published: pulumi.Resource[] = [];
  /** Slaves go before the volumes that they use. */
  private readonly blockVolumes: pulumi.Resource[] = [];

  constructor(name: string, { environment }: AzureCloudArgs, opts?: pulumi.ComponentResourceOptions) {
    const settings = sectionOf(environment, "azure");
    super("drover:clouds:AzureCloud", name, {}, opts);
    this.environment = environment;
    const scopeOf = (part: string, resourceGroupName: string): Scope => {
      const group = new ResourceGroup(
        childName({ parent: this }, part),
        { resourceGroupName, location: settings.location, tags: tagsOf(environment, "group") },
        // With the group everything in it would go, kept disks too.
        { parent: this, ...keptIf(keepsBlockVolumes(environment)), ...importable },
      );
      return { environment, settings, group, opts: { parent: this } };
    };
    const groups = resourceGroups(environment.name, settings.resourceGroup);
    this.scope = scopeOf("group", groups.main);
    this.slaveScope = scopeOf("slaves-group", groups.slaves);
    this.network = clusterNetwork(this.scope);
    this.door = frontDoorBalancer(this.scope);
    this.identities = identities({ core: this.scope, slaves: this.slaveScope });
    this.volumesRole = volumesRole(this.scope, this.slaveScope);
    this.registry = environment.registry ? undefined : ownRegistry(this.scope, this.identities);
  }

  publish(local: LocalSetUp, needed: readonly string[]): LocalSetUp {
    const { server = "", username, password } = this.environment.registry ?? {};
    const login = username && password ? { username, password } : undefined;
    const published = publishImages(local, needed, this.registry ?? { server, login }, { parent: this });
    this.published = published.pushed;
    return published.local;
  }

  bastion(userData: UserData): Bastion {
    return bastionMachine(this.scope, this.network.bastion, userData);
  }

  coreMachines(userData: UserData): CoreMachine[] {
    const { scope, network, door } = this;
    const base = {
      subnetId: network.core,
      poolId: door.poolId,
      identity: this.identities.core.id,
      availabilitySet: scope.settings.zones.length > 0 ? undefined : coreAvailabilitySet(scope),
    };
    const login = this.registryLogin("core");
    this.core = this.environment.core.map((planned) => coreMachine(scope, base, planned, userData, login));
    return [...this.core];
  }

  frontDoor(): FrontDoor {
    const address = this.door.address.ipAddress.apply((text) => text ?? "");
    return { address, httpPort: 80, httpsPort: 443, instance: this.door.balancer.id };
  }

  blockVolume(volume: PlannedVolume): void {
    this.blockVolumes.push(managedDisk(this.slaveScope, volume));
  }

  slaves(userData: UserData, guards: PoolGuards): Slaves {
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
      guards,
      after: [...this.published, ...this.blockVolumes, ...(this.registry?.grants ?? []), ...volumes],
    };
    const { clientId } = this.identities.slaves;
    const notice = terminationNotice(this.environment.core.map(({ address }) => address));
    const parts = pulumi.all([this.registryLogin("slaves"), clientId]).apply(([login, id]) =>
      joinParts(login, notice, awaitExtension(userData.secrets.slave), {
        volumesEnv: { VOLUMES_AZURE_CLIENT_ID: id },
      }),
    );
    const sets = slavePools(this.slaveScope, base, userData, parts);
    return { machines: [], number: this.environment.slaves.length, instances: sets.map(({ id }) => id) };
  }

  /** What machines of a role need to log in to the stack's registry as what they are. */
  private registryLogin(role: keyof Identities): pulumi.Output<MachineParts> {
    const { registry, environment } = this;
    if (!registry) return pulumi.output({});
    const proxy = proxyVariables(mirrorsOf(environment));
    return this.identities[role].clientId.apply((clientId) => registryLogin(registry.server, clientId, proxy));
  }
}

/** The length that Azure allows for names of virtual machines; ours are made of the environment's and the machine's. */
const nameLimit = 64;

/** What Azure asks of an environment, all at once. */
function check(environment: Environment): void {
  sectionOf(environment, "azure");
  const { subnet, core, pools, slaves } = environment;
  const problems = commonProblems(environment);
  problems.unless(
    subnet.prefix <= longestPrefix,
    refused("network.subnet", subnet.cidr, `Azure needs room for three subnets: /${longestPrefix} or larger`),
  );
  problems.unless(
    subnet.prefix > longestPrefix || slaves.length <= slaveRoom(subnet),
    `drover:network.subnet: ${subnet.cidr} is too small: slaves have half of it, ${slaveRoom(subnet)} addresses, and there are to be ${slaves.length}`,
  );
  for (const { hostname } of core) {
    const name = resourceName(environment, hostname);
    problems.unless(
      name.length <= nameLimit,
      `drover:core.${hostname}: ${name} has ${name.length} characters and Azure allows ${nameLimit}`,
    );
  }
  for (const pool of pools) {
    problems.unless(
      /^[a-z][a-z0-9-]{0,40}$/.test(pool.name),
      `drover:pools.${pool.name}: a pool's name on Azure begins with a letter and has at most 41 characters`,
    );
  }
  problems.throw();
}
