import { viewerLogin } from "@drover/lib/access";
import * as pulumi from "@pulumi/pulumi";
import { type CoreSize, type CoreVersion, Identity } from "../plugins/drover/sdk/resources";
import type { Environment } from "../stacks/environment";
import { adminUser } from "../templates/cloud-init/user-data";
import type { AppTarget } from "./apps/apps";
import type { DeclaredApps } from "./apps/declared-apps";
import { pushImages } from "./apps/push-images";
import { Logins } from "./auth/logins";
import { coreKeyring, slaveLogins } from "./auth/machines";
import { setZooKeeperAcls } from "./auth/zookeeper";
import type { Cloud, PublicEndpoint, Slaves } from "./cloud";
import { runAppRegistry } from "./core/app-registry";
import { runChronosOnMarathon } from "./core/chronos-app";
import type { CoreService } from "./core/core-service";
import { zooKeeperServers } from "./core/ports";
import { guardQuorum } from "./core/quorum-guard";
import { coreSize, coreVersion, planResize } from "./core/resize";
import { type SecretsKeys, secretsKeys } from "./core/secrets-key";
import { createCoreServices } from "./core/services";
import type { Declaration } from "./declaration";
import { builtImages } from "./images";
import type { LocalSetUp } from "./local-setup";
import { type Access, type CoreHost, connectToCoreMachine } from "./machines/core-host";
import { coreHousekeeping, slaveHousekeeping } from "./machines/housekeeping";
import type { CoreMachine } from "./machines/machine";
import { PoolGuards } from "./machines/pool-guards";
import { copySecrets } from "./machines/secrets";
import { drainSlaves } from "./machines/slave-drain";
import { UserData } from "./machines/user-data";
import { monitorMachines } from "./monitoring/machines";
import type { ClusterOutputs } from "./outputs";
import { authApiParts } from "./proxy/auth-api";
import type { CertificateFiles } from "./proxy/certificate-files";
import { ingressCertificates } from "./proxy/certificates";
import { ingressProxyConfig } from "./proxy/haproxy";
import { createReadinessCheck } from "./ready";
import { plannedVolumes } from "./storage/declared-volumes";
import { createSharedVolume, storageSecrets } from "./storage/shared-volume";

// The steps of Cluster's constructor. Each takes the results of the steps that must precede it.

/** What every later step builds on. */
export interface Foundation {
  environment: Environment;
  /** The prefixes of the cluster's resource names. */
  prefixes: readonly string[];
  cloud: Cloud;
  /** With the image references that machines use. */
  local: LocalSetUp;
  size: CoreSize;
  version: CoreVersion;
  identity: Identity;
  /** Undefined without internal authentication. */
  logins: pulumi.Output<Logins> | undefined;
  keys: SecretsKeys;
  userData: UserData;
  /** Options that make a resource a child of the cluster. */
  child: { parent: pulumi.Resource };
}

export interface Core extends Access {
  machines: CoreMachine[];
  hosts: CoreHost[];
  secretFiles: pulumi.Resource[];
}

export interface ControlPlane {
  services: CoreService[];
  /** Resolves when the core is healthy after a resize or an upgrade. */
  settled: pulumi.Output<pulumi.CustomResource>;
}

export interface Workers extends Slaves {
  secretFiles: pulumi.Resource[];
}

/** Publishes the images, and creates the cluster's keys and the secrets that machines receive. */
export function createFoundation(
  { environment, planned, local: built }: Declaration,
  cloud: Cloud,
  parent: pulumi.Resource,
): Foundation {
  const child = { parent };
  const local = cloud.publish(built, builtImages(environment, built));
  const size = coreSize(environment, cloud, child);
  const version = coreVersion(environment, local, child);
  const { name, domain, internalAuth, rotation } = environment;
  const identity = new Identity(
    "identity",
    { cluster: `drover-${name}`, domain, internalAuth, rotation },
    { parent, dependsOn: size },
  );
  const logins = internalAuth ? identity.seeds.apply((seeds) => new Logins(seeds)) : undefined;
  const secrets = {
    core: [
      ...storageSecrets("server", environment, identity, child),
      ...(logins ? [coreKeyring(logins)] : []),
      coreHousekeeping(environment, local, identity, logins),
    ],
    slave: [
      ...storageSecrets("client", environment, identity, child),
      ...(logins ? [slaveLogins(environment, logins)] : []),
      slaveHousekeeping(environment),
    ],
  };
  const userData = new UserData(environment, local, secrets, identity);
  return {
    environment,
    prefixes: planned.settings.prefixes,
    cloud,
    local,
    size,
    version,
    identity,
    logins,
    keys: secretsKeys(environment, identity),
    userData,
    child,
  };
}

/** Creates the bastion and the core machines, and connects to them. */
export function createCoreMachines({ environment, cloud, local, identity, userData, child }: Foundation): Core {
  const access = { environment, identity, bastion: cloud.bastion(userData) };
  const machines = cloud.coreMachines(userData);
  const images = builtImages(environment, local);
  const hosts = machines.map((machine) =>
    connectToCoreMachine(machine, { ...access, images, pullAfter: cloud.pullAfter }, child),
  );
  return { ...access, machines, hosts, secretFiles: copySecrets(machines, userData.secrets.core, access, child) };
}

/** Starts the core services and the shared volume, and guards their quorum. */
export function startControlPlane(
  foundation: Foundation,
  { hosts }: Core,
  certificateFiles: CertificateFiles,
): ControlPlane {
  const { environment, cloud, local, identity, logins, keys, child } = foundation;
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
  const resize = planResize(environment, foundation, hosts, child);
  const services = createCoreServices(context, local, hosts, { resize, identity }, child);
  guardQuorum(environment, identity, hosts, services, child);
  const shared = environment.sharedVolume.enabled ? [createSharedVolume(environment, hosts, resize, child)] : [];
  return { services, settled: resize.after("core", [...services, ...shared]) };
}

/** Creates the block volumes, the slaves that use them, and the guards that drain a slave before it is deleted. */
export function createSlaves(
  { environment, prefixes, cloud, userData, child }: Foundation,
  core: Core,
  { settled }: ControlPlane,
): Workers {
  for (const volume of plannedVolumes(environment)) cloud.blockVolume(volume);
  const slaves = cloud.slaves(userData.after(settled), new PoolGuards(core.hosts, core, prefixes, child));
  drainSlaves(slaves, core.hosts, core, child);
  const secrets = [...userData.secrets.slave, ...(slaves.secrets ?? [])];
  return { ...slaves, secretFiles: copySecrets(slaves.machines, secrets, core, child) };
}

/** @returns a resource that exists once the whole cluster responds and ZooKeeper's ACLs are set */
export function waitUntilReady(
  { environment, identity, logins, child }: Foundation,
  { hosts, secretFiles }: Core,
  { services }: ControlPlane,
  slaves: Workers,
  endpoint: PublicEndpoint,
): pulumi.Resource {
  const dependsOn = [...secretFiles, ...slaves.secretFiles];
  const ready = createReadinessCheck(
    { environment, identity, hosts, services, endpoint, slaves },
    { ...child, dependsOn },
  );
  return logins ? setZooKeeperAcls(logins, hosts, { ...child, dependsOn: ready }) : ready;
}

/** Installs the exporters that run directly on machines, if monitoring is on. */
export function installExporters(
  { environment, cloud, local, child }: Foundation,
  core: Core,
  slaves: Slaves,
  ready: pulumi.Resource,
): void {
  if (environment.monitoring) monitorMachines({ ...core, cloud, local, slaves, ready }, child);
}

/**
 * Starts Drover's own Marathon apps, Chronos and the registry, and pushes the images of the declared apps.
 * @returns where apps can now be deployed, and the declared apps with the pushed images
 */
export function prepareForApps(
  { environment, local, identity, logins, keys, child }: Foundation,
  { hosts }: Core,
  { ready, endpoint, declared }: { ready: pulumi.Resource; endpoint: PublicEndpoint; declared: DeclaredApps },
): { target: AppTarget; apps: DeclaredApps } {
  // When the whole cluster is deleted, Marathon may no longer be there to remove its apps.
  const opts = { ...child, deletedWith: identity, dependsOn: ready };
  if (environment.chronos.placement === "marathon") runChronosOnMarathon(environment, local, hosts, keys, opts);
  const hasRegistry = environment.appRegistry && environment.slaves.length > 0;
  const registry = hasRegistry
    ? runAppRegistry({ environment, identity, local, hosts, keys, logins }, opts)
    : undefined;
  const { apps, pushed } = pushImages(declared, { environment, identity, endpoint, local, registry }, child);
  return { target: { environment, identity, hosts, keys, logins, ready: pushed ?? ready }, apps };
}

export function clusterOutputs(
  { environment, identity, logins }: Foundation,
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
    credentials: pulumi.secret(admin.apply((login) => ({ ...login, viewer: viewerLogin(login) }))),
    frameworks:
      logins?.apply((all) => Object.fromEntries(frameworks.map((name) => [name, all.framework(name)]))) ?? null,
    caCertificate: identity.authorities,
    ssh: pulumi.secret({ user: adminUser, privateKey: identity.sshPrivateKey, ...(bastion && { bastion }) }),
  };
}
