import { dirname } from "node:path";
import { registryPushLogin } from "@drover/lib/access";
import { chronosPort, marathonPort } from "@drover/lib/ports";
import { sharedVolume } from "@drover/lib/shared-volume";
import * as pulumi from "@pulumi/pulumi";
import type { Identity } from "../../plugins/drover/sdk/resources";
import { coreRange } from "../../stacks/addresses";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment, PlannedMachine, PlannedSlave } from "../../stacks/environment";
import { type ImageName, imageNamesOf } from "../../stacks/settings/services";
import { appRegistryClient } from "../../templates/cloud-init/app-registry";
import { bootPart } from "../../templates/cloud-init/boot";
import { cgroupfsDaemon } from "../../templates/cloud-init/mesos-agent";
import { aptProxy } from "../../templates/cloud-init/mirrors";
import { placeholders } from "../../templates/cloud-init/placeholders";
import { hostFirewall } from "../../templates/firewall/host-firewall";
import { isolatingDaemon, taskIsolation } from "../../templates/firewall/task-isolation";
import { virtualAddresses } from "../../templates/firewall/virtual-addresses";
import { diskCleanUp, journalLimit, logShipper, registryCleanUp } from "../../templates/housekeeping/housekeeping";
import { configFetcher, configServer, fetchKeys } from "../../templates/machine/catch-up";
import type { ConfigPart } from "../../templates/machine/config";
import { dockerPart, openFilesLimit } from "../../templates/machine/docker";
import { retryFailedStarts } from "../../templates/machine/failed-starts";
import { resolverPart } from "../../templates/machine/resolver";
import { authorizedKeys, sshServer } from "../../templates/machine/ssh";
import { startTimeouts } from "../../templates/machine/start-timeouts";
import { noUnattendedUpgrades } from "../../templates/machine/unattended-upgrades";
import { nodeExporter } from "../../templates/monitoring/node-exporter";
import { expectedSlaves, healMetrics, zooKeeperMetrics } from "../../templates/monitoring/textfiles";
import { brickWatchdogs } from "../../templates/storage/brick-watchdogs";
import { glusterServer } from "../../templates/storage/glusterd";
import { cachedFolders, sharedVolumeClient } from "../../templates/storage/shared-volume";
import { catchUpKeys } from "../auth/catch-up-keys";
import type { Logins } from "../auth/logins";
import { coreKeyring, slaveLogins } from "../auth/machines";
import type { BuildRecord } from "../build-record";
import { builtImages, imageOf } from "../images";
import { mirrorsOf } from "../mirrors";
import { proxyMachinePaths } from "../proxy/edge";
import { brickFolder, replicasOn, replicatedVolume } from "../storage/gluster-options";
import { storageCertificate } from "../storage/shared-volume";
import { mountFolder } from "../storage/volume-driver";
import { agentPart } from "./agent";
import type { CloudParts, CoreMachine, Parts } from "./machine";
import { registryLoginsParts } from "./registry-logins";
import { edgePart, proxyPart, volumeDriverPart } from "./slave-services";

type Role = PlannedMachine["role"];

const when = <T>(condition: unknown, parts: () => T[]): T[] => (condition ? parts() : []);

/** What a slave adds to Docker's settings. */
function slaveDaemon(environment: Environment, limitsTasks: boolean): object | undefined {
  if (environment.internalAuth) return isolatingDaemon;
  // Machines in containers always use this driver, and a changed setting would drain them.
  return limitsTasks && !cloudFacts(environment).isSingleHost ? cgroupfsDaemon : undefined;
}

/** Lists the parts of each machine's configuration. */
export class MachineParts {
  /** The parts with secrets, which are the same on all machines of a role. */
  private readonly secrets: Record<Role, Parts>;
  /** The keys with which slaves fetch their configuration. A scale set's members need them first. */
  readonly fetchKeys: pulumi.Output<ConfigPart>;
  readonly limitsTasks: pulumi.Output<boolean>;

  /** @param build has the image references that machines use */
  constructor(
    private readonly environment: Environment,
    private readonly build: BuildRecord,
    private readonly identity: Identity,
    logins: pulumi.Output<Logins> | undefined,
    limitsByDefault: Promise<boolean>,
    opts: pulumi.CustomResourceOptions,
  ) {
    this.limitsTasks = pulumi.output(environment.taskLimits.enabled ?? limitsByDefault);
    this.fetchKeys = identity.seeds.apply((seeds) => fetchKeys(catchUpKeys(seeds, "slave")));
    this.secrets = {
      core: [
        identity.seeds.apply((seeds) => configServer(catchUpKeys(seeds, "core"))),
        ...storageCertificate("server", environment, identity, opts),
        ...(logins ? [logins.apply(coreKeyring)] : []),
        ...registryLoginsParts("core", environment, identity),
        // A registry of the user's own has no clean-up command.
        ...when(environment.appRegistry && !environment.images.registry, () => [this.registryCleanUp(logins)]),
      ],
      slave: [
        this.fetchKeys,
        ...storageCertificate("client", environment, identity, opts),
        ...(logins ? [logins.apply((known) => slaveLogins(environment, known))] : []),
        ...registryLoginsParts("slave", environment, identity),
      ],
    };
  }

  /** The bastion runs no containers. */
  bastion(): Parts {
    return [...this.system({}), bootPart({ engine: false })];
  }

  /** @param services the files of the core services */
  core(machine: CoreMachine, services: Parts): Parts {
    const { environment, build } = this;
    const { core, slaves, sharedVolume: shared } = environment;
    const hasBrick = shared.enabled && core.slice(0, replicasOn(core)).some(({ id }) => id === machine.id);
    const isNamed = !cloudFacts(environment).slavesDrainThemselves;
    const named = isNamed ? slaves.map(({ hostname }) => hostname) : [];
    // Drover's own images are on the host, so `drover:images` can name an earlier one.
    const earlierImages = Object.values(environment.images).filter((image) => image.startsWith("drover/"));
    // Omit core machines with higher ids, so that resizing the core does not restart this one's Docker.
    const resolvers = core.filter(({ id }) => id <= machine.id);
    return [
      ...this.common("core", resolvers, machine.added ?? {}),
      // Slaves that catch up copy their images from here, so these are all of them.
      { name: "images", images: [...builtImages(environment, build), ...earlierImages] },
      retryFailedStarts,
      ...when(shared.enabled, () => [glusterServer(shared.tls)]),
      ...when(hasBrick, () => brickWatchdogs(sharedVolume.name, brickFolder)),
      ...when(environment.monitoring, () => [
        expectedSlaves(named, slaves.length - named.length),
        zooKeeperMetrics(machine.address),
        ...when(replicatedVolume(environment), () => [healMetrics()]),
      ]),
      ...services,
    ];
  }

  /** @param name under which the slave fetches its configuration */
  slave(slave: PlannedSlave, added: CloudParts, name = slave.hostname): Parts {
    const { environment } = this;
    const { core, sharedVolume: shared } = environment;
    const addresses = core.map(({ address }) => address);
    const args = { environment, imageOf: (image: ImageName) => this.image(image) };
    // The parts with the slave's name and address, which a scale set's member fills in itself.
    const own = (part: ConfigPart): ConfigPart =>
      slave.address === placeholders.address ? { ...part, isTemplate: true } : part;
    return [
      ...this.common("slave", core, added),
      configFetcher(name, addresses),
      // An existing server may lack it. Moving a persistent volume needs it for the checksums.
      { name: "python", packages: ["python3"] },
      ...when(environment.internalAuth, () => [taskIsolation([dirname(sharedVolume.mountPoint), mountFolder])]),
      ...when(shared.enabled, () => [sharedVolumeClient(addresses, shared.tls)]),
      ...when(shared.enabled && shared.cachedFolders.length > 0, () => [
        cachedFolders(addresses, shared.tls, shared.cachedFolders),
      ]),
      ...when(environment.appRegistry, () => [
        this.identity.authorities.apply((authorities) => appRegistryClient(authorities, this.image("registry"))),
      ]),
      ...when(environment.chronos.placement === "marathon", () => [
        { name: "chronos", images: [this.image("chronos")] },
      ]),
      pulumi.output(added.volumesEnv).apply((volumesEnv) => own(volumeDriverPart(slave, { ...args, volumesEnv }))),
      own(edgePart(slave, args)),
      proxyPart(args),
      virtualAddresses({
        ...proxyMachinePaths,
        inside: environment.subnet.cidr,
        internalAuth: environment.internalAuth,
      }),
      // Last, because an agent that has gained an attribute cannot be rolled back without losing its tasks.
      pulumi.all([added.attributes, this.limitsTasks]).apply(([more, limitsTasks]) => {
        const attributes = { ...slave.attributes, ...more };
        return own(agentPart({ ...slave, attributes }, environment, this.image("mesos"), limitsTasks));
      }),
    ];
  }

  private system({ isExisting }: CloudParts): Parts {
    return [
      sshServer(isExisting),
      this.identity.authorizedKeys.apply(authorizedKeys),
      noUnattendedUpgrades,
      ...when(!isExisting, () => [aptProxy(mirrorsOf(this.environment))]),
    ];
  }

  private common(role: Role, resolving: readonly PlannedMachine[], added: CloudParts): Parts {
    const { environment } = this;
    const { domain, retention, logForwarding } = environment;
    const resolvers = resolving.map(({ address }) => address);
    const docker = (limitsTasks: boolean) => {
      const daemon = role === "slave" ? slaveDaemon(environment, limitsTasks) : undefined;
      return dockerPart({
        resolvers,
        mirrors: mirrorsOf(environment),
        hasDataDisk: added.dataDisk !== undefined,
        daemon,
      });
    };
    return [
      ...this.system(added),
      pulumi.output(added.dataDisk).apply((dataDisk) => bootPart({ dataDisk })),
      resolverPart({ domain, resolvers, fallbackResolver: added.fallbackResolver }),
      this.firewall(role),
      this.limitsTasks.apply(docker),
      openFilesLimit(),
      ...startTimeouts(role, environment.readyTimeoutSeconds),
      ...(added.parts ?? []),
      ...this.secrets[role],
      journalLimit(retention.journalMb),
      diskCleanUp(retention),
      ...(logForwarding ? [logShipper(logForwarding, role)] : []),
      ...when(environment.monitoring, () => [nodeExporter(this.image("node-exporter"))]),
    ];
  }

  private firewall(role: Role): ConfigPart {
    const { environment } = this;
    const { subnet, core, internalAuth, frameworks } = environment;
    // A core machine admits every address that a new member could have, because the new one starts before it is updated.
    const listed = role === "core" ? [subnet.cidr] : core.map(({ address }) => address);
    return hostFirewall({
      role,
      inside: subnet.cidr,
      core: cloudFacts(environment).addresses ? listed : [coreRange(subnet)],
      internalAuth,
      hasFrameworks: Object.keys(frameworks).length > 0,
    });
  }

  private registryCleanUp(logins: pulumi.Output<Logins> | undefined): pulumi.Output<ConfigPart> {
    const { core, retention, chronos } = this.environment;
    const urls = (port: number) => core.map(({ address }) => `http://${address}:${port}`);
    const coreLogin = pulumi.output(logins?.apply((known) => known.of("core")));
    return pulumi
      .all([this.identity.username, this.identity.password, coreLogin])
      .apply(([username, password, credentials]) =>
        registryCleanUp(this.image("registry"), {
          retention: { days: retention.registryDays, tags: retention.registryTags },
          marathonUrls: urls(marathonPort),
          chronosUrls: chronos.placement === "core" ? urls(chronosPort) : undefined,
          credentials,
          writer: { user: username, password: registryPushLogin({ username, password }).password },
          serviceImages: imageNamesOf(this.environment).map((name) => this.image(name)),
        }),
      );
  }

  private image(name: ImageName): string {
    return imageOf(name, this.environment, this.build);
  }
}
