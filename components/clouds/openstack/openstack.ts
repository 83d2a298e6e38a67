import { existsSync, readFileSync } from "node:fs";
import { formattedTag, volumeTags } from "@drover/lib/block-volume";
import * as blockstorage from "@pulumi/openstack/blockstorage";
import * as compute from "@pulumi/openstack/compute";
import * as identity from "@pulumi/openstack/identity";
import { ApplicationCredential } from "@pulumi/openstack/identity";
import * as images from "@pulumi/openstack/images";
import type * as networking from "@pulumi/openstack/networking";
import { Provider } from "@pulumi/openstack/provider";
import * as pulumi from "@pulumi/pulumi";
import { generationsAt } from "../../../operations/rotation/steps";
import { childName } from "../../../plugins/drover/sdk/names";
import { cinderFiles, serverGroups, usesPlugin3, volumeZones } from "../../../stacks/clouds/openstack";
import type { Environment } from "../../../stacks/environment";
import { invalidSetting } from "../../../stacks/invalid-setting";
import { dockerMtu } from "../../../templates/cloud-init/docker-mtu";
import { type ConfigPart, restart, secretFiles } from "../../../templates/machine/config";
import { bypassResolved } from "../../../templates/machine/resolver";
import type { BuildRecord } from "../../build-record";
import type { Cloud, PublicEndpoint, Slaves } from "../../cloud";
import type { Bastion, CloudParts, CoreMachine } from "../../machines/machine";
import { rollingUpdate } from "../../machines/slave-drain";
import type { UserData } from "../../machines/user-data";
import { importable, keptIf } from "../../retention";
import { declaredVolume } from "../../storage/block-volume";
import type { PlannedVolume } from "../../storage/declared-volumes";
import { publishImages } from "../publish";
import { commonProblems, resourceName, sectionOf, tagsOf } from "../settings";
import { bastionMachine, coreMachine, type MachineBase, slaveMachine } from "./machines";
import { type ClusterNetwork, clusterNetwork } from "./network";
import { keepalivedEndpoint, octaviaEndpoint, virtualAddress } from "./public-endpoint";
import { RootDisks } from "./root-disk";
import { type Scope, volumeTimeouts } from "./scope";
import { cinderEnv, keystoneUrl, volumeAccessRules, volumeCredentialName } from "./volume-access";

/**
 * How many slaves are created or wait for replacement at once. It is half of Pulumi's parallelism
 * (cli/pulumi/pulumi-env.ts), which leaves the other half to configure new slaves.
 */
const slavesAtOnce = 16;

export interface OpenStackCloudArgs {
  environment: Environment;
  /** The prefixes of the cluster's resource names. */
  prefixes: readonly string[];
}

/** OpenStack: Nova, Neutron, Cinder and, optionally, Octavia. */
export class OpenStackCloud extends pulumi.ComponentResource implements Cloud {
  static readonly check = check;
  readonly resolvers: readonly string[];
  readonly plansSlaves = true;
  readonly coreFixedBy?: string;
  pullAfter: pulumi.Resource[] = [];
  /** The volume driver's credential. */
  readonly volumeCredential: identity.ApplicationCredential;

  private readonly environment: Environment;
  private readonly scope: Scope;
  private readonly network: ClusterNetwork;
  private readonly imageId: pulumi.Output<string>;
  private readonly rootDisks: RootDisks;
  private keyPair: compute.Keypair | undefined;
  private virtual: networking.Port | undefined;
  /** Slaves must be deleted before the volumes that they use. */
  private readonly blockVolumes: pulumi.Resource[] = [];

  constructor(name: string, { environment, prefixes }: OpenStackCloudArgs, opts?: pulumi.ComponentResourceOptions) {
    const settings = sectionOf(environment, "openstack");
    super("drover:clouds:OpenStackCloud", name, {}, opts);
    this.environment = environment;
    this.resolvers = environment.dns.forwarders ?? [];
    if (settings.loadBalancer === "keepalived") {
      this.coreFixedBy =
        "keepalived knows only the core machines that existed at its first boot, so two machines could claim the public address. Revert drover:core. To change it, create a new environment and move with `drover backup` and `drover restore`";
    }
    const { cloud, region, caFile, pluginVersion: version } = settings;
    // The provider reads all other settings from clouds.yaml or the OS_… variables. It retries a 429 only with maxRetries.
    const provider = new Provider(
      childName({ parent: this }, "openstack"),
      { cloud, region, cacertFile: caFile, maxRetries: 10 },
      { parent: this, version },
    );
    this.scope = { environment, settings, opts: { parent: this, provider, version } };

    this.network = clusterNetwork(this.scope, this.resolvers);
    this.imageId = images.getImageOutput({ name: settings.image, mostRecent: true }, this.scope.opts).id;
    this.rootDisks = new RootDisks(this.scope, this.imageId, prefixes);
    this.volumeCredential = volumeCredential(this.scope);
    if (settings.loadBalancer === "keepalived") this.virtual = virtualAddress(this.scope, this.network);
  }

  publish(build: BuildRecord, needed: readonly string[]): BuildRecord {
    const { server = "", username, password } = this.environment.registry ?? {};
    const login = username && password ? { username, password } : undefined;
    const published = publishImages(build, needed, { server, login }, { parent: this });
    this.pullAfter = published.pushed;
    return published.build;
  }

  bastion(userData: UserData): Bastion {
    return bastionMachine(this.scope, this.base(userData), userData);
  }

  coreMachines(userData: UserData): CoreMachine[] {
    const group = this.serverGroup("core", "anti-affinity");
    const base = { ...this.base(userData), group };
    const [resolver = ""] = this.resolvers;
    return this.environment.core.map((planned) => coreMachine(this.scope, base, planned, userData, resolver));
  }

  createLoadBalancer(core: readonly CoreMachine[]): PublicEndpoint {
    return this.virtual
      ? keepalivedEndpoint(this.scope, this.network, this.virtual)
      : octaviaEndpoint(this.scope, this.network, core);
  }

  blockVolume(volume: PlannedVolume): void {
    this.blockVolumes.push(cinderVolume(this.scope, volume));
  }

  slaves(userData: UserData): Slaves {
    const order = rollingUpdate(this.environment, { parent: this });
    const after = [this.network.router, ...this.pullAfter, ...this.blockVolumes, order];
    const instances: compute.Instance[] = [];
    const partsIn = this.slaveParts();
    const machines = this.environment.pools.flatMap((pool) =>
      serverGroups(pool.slaves).flatMap((slaves, i) => {
        // Soft, so that slaves share hypervisors when there are too few.
        const group = this.serverGroup(`pool-${pool.name}${i === 0 ? "" : `-${i + 1}`}`, "soft-anti-affinity");
        const base = { ...this.base(userData), group };
        return slaves.map((planned) => {
          const before = instances.at(-slavesAtOnce);
          const instance = slaveMachine(this.scope, base, pool, planned, userData, before ? [...after, before] : after);
          instances.push(instance);
          return { ...planned, added: partsIn(planned.zone), instance: instance.id };
        });
      }),
    );
    return { machines, number: machines.length, instances: machines.map(({ instance }) => instance) };
  }

  /** Configures a slave's volume driver, MTU and name resolution. */
  private slaveParts(): (zone: string) => CloudParts {
    const { caFile, volumeType, crossZoneAttach = true } = this.scope.settings;
    const authority = caFile ? [{ path: cinderFiles.authority, content: readFileSync(caFile, "utf8") }] : [];
    const { id, secret } = this.volumeCredential;
    const cinder = pulumi.secret({ [cinderFiles.credentialId]: id, [cinderFiles.credentialSecret]: secret }).apply(
      (files): ConfigPart => ({
        name: "cinder",
        files: [...secretFiles(files), ...authority],
        onChange: restart("volumes.service"),
      }),
    );
    // The plugin may have taken the region from its variables or clouds.yaml, which slaves do not have.
    const login = identity.getAuthScopeOutput({ name: "drover" }, this.scope.opts);
    const volumesEnv = login.apply(({ serviceCatalogs, region }) =>
      cinderEnv(keystoneUrl(serviceCatalogs, region), { region, volumeType }, authority.length > 0),
    );
    return (zone) => ({
      parts: [dockerMtu, bypassResolved, cinder],
      volumesEnv: crossZoneAttach ? volumesEnv : volumesEnv.apply((env) => ({ ...env, VOLUMES_CINDER_ZONE: zone })),
    });
  }

  /** What all machines share. The first call creates the key pair. */
  private base({ sshPublicKey }: UserData): MachineBase {
    const name = resourceName(this.environment, "key");
    // A new key pair would replace all machines. It grants no access: the only account gets its keys from the user data.
    const opts = { ...this.scope.opts, ignoreChanges: ["publicKey"] };
    this.keyPair ??= new compute.Keypair(childName({ parent: this }, "key"), { name, publicKey: sshPublicKey }, opts);
    return { network: this.network, keyPair: this.keyPair, imageId: this.imageId, rootDisks: this.rootDisks };
  }

  private serverGroup(part: string, policy: string): compute.ServerGroup {
    const name = resourceName(this.environment, part);
    // The only input of the program whose type differs between the SDK and plugin 5.
    const policies = usesPlugin3(this.scope.settings) ? [policy] : (policy as unknown as string[]);
    return new compute.ServerGroup(childName({ parent: this }, part), { name, policies }, this.scope.opts);
  }
}

/** Reports all settings that OpenStack cannot provide. */
function check(environment: Environment): void {
  const settings = sectionOf(environment, "openstack");
  const { machines, pools, dns, registry } = environment;
  const problems = commonProblems(environment);
  const flavor = (role: string) =>
    invalidSetting(`machines.${role}.size`, undefined, "it must be the name of a flavor (`openstack flavor list`)");
  problems.unless(machines.core.size !== undefined, flavor("core"));
  problems.unless(machines.bastion.size !== undefined, flavor("bastion"));
  problems.unless(machines.slave.size !== undefined || pools.every(({ size }) => size !== undefined), flavor("slave"));
  problems.unless(
    (dns.forwarders?.length ?? 0) > 0,
    invalidSetting("dns.forwarders", undefined, "it must name resolvers that the machines can reach"),
  );
  problems.unless(
    registry !== undefined,
    invalidSetting("registry", undefined, "OpenStack provides no registry for Drover's images"),
  );
  const { caFile, createBootVolumes, bootVolumeGb, crossZoneAttach = true, zones } = settings;
  problems.unless(
    crossZoneAttach ||
      environment.slaves.every(({ zone }) => zones.includes(zone) && volumeZones(settings).includes(zone)),
    invalidSetting("openstack.crossZoneAttach", false, "each slave's zone must be in openstack.zones and volumeZones"),
  );
  problems.unless(
    !createBootVolumes || bootVolumeGb !== undefined,
    invalidSetting("openstack.bootVolumeGb", undefined, "openstack.createBootVolumes needs the volumes' size"),
  );
  problems.unless(
    caFile === undefined || existsSync(caFile),
    invalidSetting("openstack.caFile", caFile, "it must be a file on the host"),
  );
  for (const pool of pools) {
    problems.unless(!pool.spot, invalidSetting(`pools.${pool.name}.spot`, true, "OpenStack has no spot machines"));
  }
  problems.throw();
}

function credentialOf({ environment, settings, opts }: Scope, generation: number): ApplicationCredential {
  const name = `${volumeCredentialName(settings.accessRules)}${generation === 0 ? "" : `-${generation}`}`;
  return new ApplicationCredential(
    childName(opts, name),
    {
      name: resourceName(environment, name),
      description: "Volumes of the cluster's tasks: create, attach, detach, delete",
      accessRules: settings.accessRules ? volumeAccessRules : undefined,
    },
    { ...opts, additionalSecretOutputs: ["secret"] },
  );
}

/** Creates a credential for each valid generation of secrets. @returns the current one */
function volumeCredential(scope: Scope): ApplicationCredential {
  const [inUse, ...others] = generationsAt(scope.environment.rotation);
  for (const generation of others) credentialOf(scope, generation);
  return credentialOf(scope, inUse);
}

/** A declared block volume, with the name and metadata that the volume driver searches for. */
function cinderVolume(scope: Scope, volume: PlannedVolume): blockstorage.Volume {
  const { environment, opts } = scope;
  const { name, sizeGb, fs, type, zone, protect } = volume;
  return new blockstorage.Volume(
    childName(opts, `volume-${name}`),
    {
      name,
      size: sizeGb,
      volumeType: type,
      availabilityZone: zone,
      enableOnlineResize: true,
      metadata: { ...tagsOf(environment, "block-volume"), ...volumeTags(environment.name, fs) },
    },
    {
      ...opts,
      ...keptIf(protect),
      ...importable,
      ...volumeTimeouts,
      dependsOn: declaredVolume(volume, { parent: opts.parent }),
      // The volume driver sets this key.
      ignoreChanges: [`metadata["${formattedTag}"]`],
    },
  );
}
