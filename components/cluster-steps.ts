import { viewerLogin } from "@drover/lib/access";
import * as pulumi from "@pulumi/pulumi";
import {
  type CoreSize,
  type CoreVersion,
  Identity,
  type MachineConfig,
  MachinesTidy,
  PoolConfig,
  RotationDone,
} from "../plugins/drover/sdk/resources";
import type { Environment } from "../stacks/environment";
import { recordedClusterName, stateFormat } from "../stacks/state-format";
import { placeholders } from "../templates/cloud-init/placeholders";
import { poolConfigName } from "../templates/machine/catch-up";
import { adminUser } from "../templates/machine/ssh";
import type { AppTarget } from "./apps/apps";
import type { DeclaredApps } from "./apps/declared-apps";
import { pushImages } from "./apps/push-images";
import { Logins } from "./auth/logins";
import { setZooKeeperAcls } from "./auth/zookeeper";
import type { BuildRecord } from "./build-record";
import type { Cloud, PublicEndpoint, Slaves } from "./cloud";
import { runAppRegistry } from "./core/app-registry";
import { runChronosOnMarathon } from "./core/chronos-app";
import type { CoreService } from "./core/core-service";
import { zooKeeperServers } from "./core/ports";
import { guardQuorum } from "./core/quorum-guard";
import { coreSize, coreVersion, planResize } from "./core/resize";
import { type SecretsKeys, secretsKeys, withKeptKeys } from "./core/secrets-key";
import { createCoreServices, type PlannedServices, planCoreServices } from "./core/services";
import type { Declaration } from "./declaration";
import { builtImages } from "./images";
import { type Access, type Configured, configureMachine } from "./machines/configure";
import { type CoreHost, connectToCoreMachine } from "./machines/core-host";
import type { CoreMachine } from "./machines/machine";
import { MachineParts } from "./machines/parts";
import { PoolGuards } from "./machines/pool-guards";
import { drainSlaves } from "./machines/slave-drain";
import { UserData } from "./machines/user-data";
import type { ClusterOutputs } from "./outputs";
import { authApiParts } from "./proxy/auth-api";
import type { CertificateFiles } from "./proxy/certificate-files";
import { ingressCertificates } from "./proxy/certificates";
import { ingressProxyConfig } from "./proxy/haproxy";
import { createReadinessCheck } from "./ready";
import { plannedVolumes } from "./storage/declared-volumes";
import { createSharedVolume } from "./storage/shared-volume";

// The steps of Cluster's constructor. Each takes the results of the steps that must precede it.

/** What every later step builds on. */
export interface Foundation {
  environment: Environment;
  /** The prefixes of the cluster's resource names. */
  prefixes: readonly string[];
  cloud: Cloud;
  /** With the image references that machines use. */
  build: BuildRecord;
  size: CoreSize;
  version: CoreVersion;
  identity: Identity;
  /** Undefined without internal authentication. */
  logins: pulumi.Output<Logins> | undefined;
  keys: SecretsKeys;
  userData: UserData;
  parts: MachineParts;
  /** Options that make a resource a child of the cluster. */
  child: { parent: pulumi.Resource };
}

export interface Core extends Access {
  machines: CoreMachine[];
  hosts: CoreHost[];
  services: PlannedServices;
}

export interface ControlPlane {
  services: CoreService[];
  /** Resolves when the core is healthy after a resize or an upgrade. */
  settled: pulumi.Output<pulumi.CustomResource>;
}

export interface Workers extends Slaves {
  /** The slaves that are resources of their own. */
  configured: Configured[];
  /** Of those, and of the scale sets. */
  configs: (MachineConfig | PoolConfig)[];
}

/** Publishes the images, and creates the cluster's keys and certificates. */
export function createFoundation(
  { environment, prefixes, build: built, limitsByDefault }: Declaration,
  cloud: Cloud,
  parent: pulumi.Resource,
): Foundation {
  const child = { parent };
  const build = cloud.publish(built, builtImages(environment, built));
  const size = coreSize(environment, cloud, child);
  const version = coreVersion(environment, build, child);
  const { name, domain, internalAuth, rotation } = environment;
  const identity = new Identity(
    "identity",
    { cluster: recordedClusterName(name), format: stateFormat, domain, internalAuth, rotation, limitsByDefault },
    { parent, dependsOn: size },
  );
  const logins = internalAuth ? identity.seeds.apply((seeds) => new Logins(seeds)) : undefined;
  return {
    environment,
    prefixes,
    cloud,
    build,
    size,
    version,
    identity,
    logins,
    keys: secretsKeys(environment, identity),
    userData: new UserData(environment, identity.authorizedKeys),
    parts: new MachineParts(environment, build, identity, logins, limitsByDefault, child),
    child,
  };
}

/** Creates and configures the bastion and the core machines, and connects to them. */
export function createCoreMachines(foundation: Foundation, certificateFiles: CertificateFiles): Core {
  const { environment, cloud, identity, userData, parts, child } = foundation;
  const access = { environment, identity, bastion: cloud.bastion(userData) };
  if (access.bastion) configureMachine(access.bastion, { ...access, parts: parts.bastion() }, child);
  const machines = cloud.coreMachines(userData);
  const services = planServices(foundation, certificateFiles);
  const hosts = machines.map((machine, index) => {
    const files = [...services.values()].flatMap((members) => members[index]?.mounts.part ?? []);
    return connectToCoreMachine(
      machine,
      { ...access, parts: parts.core(machine, files), after: cloud.pullAfter ?? [] },
      child,
    );
  });
  return { ...access, machines, hosts, services };
}

function planServices(
  { environment, cloud, identity, logins, keys }: Foundation,
  certificateFiles: CertificateFiles,
): PlannedServices {
  const context = {
    environment,
    forwarders: environment.dns.forwarders ?? cloud.resolvers,
    plansSlaves: cloud.plansSlaves,
    proxyConfig: ingressProxyConfig(environment, identity, logins),
    certificates: ingressCertificates(environment, identity, certificateFiles, logins),
    authApi: authApiParts(environment, identity, certificateFiles),
    secretsKeys: keys,
    logins,
  };
  return planCoreServices(context, identity);
}

/** Starts the core services and the shared volume, and guards their quorum. */
export function startControlPlane(foundation: Foundation, { hosts, services: planned }: Core): ControlPlane {
  const { environment, build, identity, child } = foundation;
  const resize = planResize(environment, foundation, hosts, child);
  const services = createCoreServices(planned, environment, build, hosts, { resize, identity }, child);
  guardQuorum(environment, identity, hosts, services, child);
  const shared = environment.sharedVolume.enabled ? [createSharedVolume(environment, hosts, resize, child)] : [];
  return { services, settled: resize.after("core", [...services, ...shared]) };
}

/** Creates the block volumes, the slaves that use them with their configurations, and the guards that drain a slave before it is deleted. */
export function createSlaves(
  { environment, prefixes, cloud, userData, parts, child }: Foundation,
  core: Core,
  { settled }: ControlPlane,
): Workers {
  for (const volume of plannedVolumes(environment)) cloud.blockVolume(volume);
  const hosts = pulumi.all(core.hosts.map(({ ssh }) => ssh));
  const after = settled.apply((resource) => [
    resource,
    ...(cloud.pullAfter ?? []),
    ...core.hosts.map(({ config }) => config),
  ]);
  const opts = { ...child, dependsOn: after };
  const pools: PoolConfig[] = [];
  const slaves = cloud.slaves(userData.after(settled), {
    guards: new PoolGuards(core.hosts, core, prefixes, child),
    fetchKeys: parts.fetchKeys,
    configure({ name, attributes }, cloudParts, { exists, revision }) {
      const added = {
        ...cloudParts,
        attributes: revision.apply((value): Record<string, string> => (value ? { drover_revision: value } : {})),
      };
      const { hostname, address, zone } = placeholders;
      const inputs = {
        pool: name,
        parts: parts.slave({ role: "slave", hostname, address, zone, attributes }, added, poolConfigName(name)),
        core: hosts,
        exists,
        hasEarlierModel: revision.apply((value) => value !== undefined),
        machineIds: pulumi.all(core.machines.map(({ instance }) => instance)),
      };
      const config = new PoolConfig(`pool-${name}-config`, inputs, opts);
      pools.push(config);
      return config;
    },
  });
  drainSlaves(slaves, core.hosts, core, child);
  const configured = slaves.machines.map((machine) =>
    configureMachine(machine, { ...core, core: hosts, parts: parts.slave(machine, machine.added ?? {}) }, opts),
  );
  return { ...slaves, configured, configs: [...configured.map(({ config }) => config), ...pools] };
}

/** @returns a resource that exists once the whole cluster responds and ZooKeeper's ACLs are set */
export function waitUntilReady(
  { environment, identity, logins, child }: Foundation,
  { hosts }: Core,
  { services }: ControlPlane,
  slaves: Workers,
  endpoint: PublicEndpoint,
): pulumi.Resource {
  const ready = createReadinessCheck(
    { environment, identity, hosts, services, endpoint, slaves, configs: slaves.configs },
    child,
  );
  return logins ? setZooKeeperAcls(logins, hosts, { ...child, dependsOn: ready }) : ready;
}

/** Removes the images and files that the update has made obsolete. @param users whatever used them until now */
export function tidyMachines(
  { child }: Foundation,
  { hosts }: Core,
  { configured }: Workers,
  users: pulumi.Resource[],
): void {
  const all = [...hosts, ...configured];
  const inputs = {
    machines: pulumi.all(all.map(({ ssh }) => ssh)),
    serials: pulumi.all(all.map(({ config }) => pulumi.interpolate`${config.id} ${config.serial}`)),
  };
  new MachinesTidy("tidy", inputs, { ...child, dependsOn: users });
}

/**
 * Starts Drover's own Marathon apps, Chronos and the registry, and pushes the images of the declared apps.
 * @returns where apps can now be deployed, the declared apps with the pushed images, and Drover's own apps
 */
export function prepareForApps(
  { environment, build, identity, logins, keys, child }: Foundation,
  { hosts }: Core,
  { ready, endpoint, declared }: { ready: pulumi.Resource; endpoint: PublicEndpoint; declared: DeclaredApps },
): { target: AppTarget; apps: DeclaredApps; ownApps: pulumi.Resource[] } {
  // When the whole cluster is deleted, Marathon may no longer be there to remove its apps.
  const opts = { ...child, deletedWith: identity, dependsOn: ready };
  const chronos =
    environment.chronos.placement === "marathon" ? [runChronosOnMarathon(environment, build, hosts, keys, opts)] : [];
  const hasRegistry = environment.appRegistry && environment.slaves.length > 0;
  const registry = hasRegistry
    ? runAppRegistry({ environment, identity, build, hosts, keys, logins }, opts)
    : undefined;
  const { apps, pushed } = pushImages(declared, { environment, identity, endpoint, build, registry }, child);
  return {
    target: { environment, identity, hosts, keys: withKeptKeys(keys), logins, ready: pushed ?? ready },
    apps,
    ownApps: [...chronos, ...(registry ? [registry] : [])],
  };
}

export function clusterOutputs(
  { environment, identity, logins, parts }: Foundation,
  { machines: core, bastion }: Core,
  slaves: Slaves,
  loadBalancer: PublicEndpoint,
): ClusterOutputs {
  const host = `${environment.domain}${loadBalancer.httpsPort === 443 ? "" : `:${loadBalancer.httpsPort}`}`;
  const url = (service: string) => `https://${service}.${host}`;
  const admin = pulumi.output({ username: identity.username, password: identity.password });
  const frameworks = Object.keys(environment.frameworks);
  return {
    endpoints: {
      frontDoor: `https://${host}`,
      mesos: url("mesos"),
      marathon: url("marathon"),
      chronos: url("chronos"),
    },
    machines: [...core, ...slaves.machines].map(({ hostname, role, address, zone, instance }) => {
      return { hostname, role, address, zone, instance };
    }),
    slaves: slaves.number,
    bastion: bastion ?? null,
    frontDoorAddress: pulumi.output(loadBalancer.address),
    zookeeper: zooKeeperServers(core),
    dnsServers: core.map(({ address }) => address),
    taskLimits: parts.limitsTasks,
    credentials: pulumi.secret(admin.apply((login) => ({ ...login, viewer: viewerLogin(login) }))),
    frameworks:
      logins?.apply((all) => Object.fromEntries(frameworks.map((name) => [name, all.framework(name)]))) ?? null,
    caCertificate: identity.authorities,
    ssh: pulumi.secret({ user: adminUser, privateKey: identity.sshPrivateKey, ...(bastion && { bastion }) }),
  };
}

/**
 * Records the rotation step once everything has applied it. The resource waits for the cluster, so it is not its child.
 * @param everything the cluster and its apps; called once the program has declared them all
 */
export function finishRotationStep(
  { environment, prefix, check }: Declaration,
  everything: () => pulumi.Resource[],
): void {
  const { rotation } = environment;
  if (rotation > 0)
    new RotationDone(
      `${prefix}rotation`,
      { rotation },
      { dependsOn: check.passed.then<pulumi.Resource[], never>(everything) },
    );
}
