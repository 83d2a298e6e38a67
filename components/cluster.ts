import * as pulumi from "@pulumi/pulumi";
import { type ClusterReady, Identity } from "../plugins/drover/sdk/resources";
import type { Environment } from "../stacks/environment";
import { runApps } from "./apps/apps";
import type { DeclaredApps } from "./apps/declared-apps";
import { pushImages } from "./apps/push-images";
import { Logins } from "./auth/logins";
import { coreKeyring, slaveLogins } from "./auth/machines";
import { closeZooKeeper } from "./auth/zookeeper-rights";
import type { Cloud, FrontDoor, Slaves } from "./cloud";
import { runAppRegistry } from "./core/app-registry";
import { runChronosOnMarathon } from "./core/chronos-app";
import { zooKeeperServers } from "./core/ports";
import { guardQuorum } from "./core/quorum-guard";
import { coreSize, coreVersion, planResize } from "./core/resize";
import { secretsKeys } from "./core/secrets-key";
import { makeCoreServices } from "./core/services";
import { builtImages } from "./images";
import type { LocalSetUp } from "./local-setup";
import { openCoreHost } from "./machines/core-host";
import type { Bastion, CoreMachine } from "./machines/machine";
import { PoolGuards } from "./machines/pool-guards";
import { copySecrets, type MachineSecrets } from "./machines/secrets";
import { drainSlaves } from "./machines/slave-drain";
import { UserData } from "./machines/user-data";
import type { CertificateFiles } from "./proxy/certificate-files";
import { frontDoorCertificates } from "./proxy/certificates";
import { doorParts } from "./proxy/door";
import { frontProxyConfig } from "./proxy/haproxy";
import { untilReady } from "./ready";
import { plannedVolumes } from "./storage/declared-volumes";
import { makeSharedVolume, storageSecrets } from "./storage/shared-volume";

export interface ClusterArgs {
  environment: Environment;
  apps: DeclaredApps;
  certificateFiles: CertificateFiles;
  cloud: Cloud;
  local: LocalSetUp;
}

/** A whole cluster: identity, core machines, core services, front door, slaves, and the wait until all of it answers. */
export class Cluster extends pulumi.ComponentResource {
  readonly identity: Identity;
  /** The passwords inside; undefined without `drover:internalAuth`. */
  readonly logins: pulumi.Output<Logins> | undefined;
  readonly bastion: Bastion | undefined;
  readonly core: readonly CoreMachine[];
  readonly door: FrontDoor;
  readonly slaves: Slaves;
  readonly ready: ClusterReady;

  private readonly domain: string;

  constructor(name: string, args: ClusterArgs, opts?: pulumi.ComponentResourceOptions) {
    super("drover:index:Cluster", name, {}, opts);
    const { environment, cloud } = args;
    const mine = { parent: this };
    this.domain = environment.domain;

    const local = cloud.publish(args.local, builtImages(environment, args.local));
    const size = coreSize(environment, cloud, mine);
    const version = coreVersion(environment, local, mine);
    this.identity = new Identity(
      "identity",
      {
        cluster: name,
        domain: environment.domain,
        internalAuth: environment.internalAuth,
        rotation: environment.rotation,
      },
      { ...mine, dependsOn: size },
    );
    const logins = environment.internalAuth ? this.identity.seeds.apply((seeds) => new Logins(seeds)) : undefined;
    this.logins = logins;
    const secrets: MachineSecrets = {
      core: [...storageSecrets("server", environment, this.identity, mine), ...(logins ? [coreKeyring(logins)] : [])],
      slave: [
        ...storageSecrets("client", environment, this.identity, mine),
        ...(logins ? [slaveLogins(environment, logins)] : []),
      ],
    };
    const userData = new UserData(environment, local, secrets, this.identity);

    this.bastion = cloud.bastion(userData);
    this.core = cloud.coreMachines(userData);
    const access = { environment, identity: this.identity, bastion: this.bastion };
    const images = builtImages(environment, local);
    const hosts = this.core.map((machine) => openCoreHost(machine, { ...access, images }, mine));
    const onCore = copySecrets(this.core, secrets.core, access, mine);

    const keys = secretsKeys(environment, this.identity);
    const context = {
      environment,
      forwarders: environment.dns.forwarders ?? cloud.resolvers,
      plansSlaves: cloud.plansSlaves,
      proxyConfig: frontProxyConfig(environment, this.identity, logins),
      certificates: frontDoorCertificates(environment, this.identity, args.certificateFiles, logins),
      door: doorParts(environment, this.identity, args.certificateFiles),
      secretsKeys: keys,
      logins,
    };
    const resize = planResize(environment, { size, version }, hosts, mine);
    const services = makeCoreServices(context, local, hosts, { resize, identity: this.identity }, mine);
    guardQuorum(environment, this.identity, hosts, services, mine);
    const shared = environment.sharedVolume.enabled ? [makeSharedVolume(environment, hosts, resize, mine)] : [];
    userData.holdSlavesUntil(resize.after("core", [...services, ...shared]));
    this.door = cloud.frontDoor(this.core);

    for (const volume of plannedVolumes(environment)) cloud.blockVolume(volume);
    this.slaves = cloud.slaves(userData, new PoolGuards(hosts, access, mine));
    const onSlaves = copySecrets(
      this.slaves.machines,
      [...secrets.slave, ...(this.slaves.secrets ?? [])],
      access,
      mine,
    );
    drainSlaves(this.slaves, hosts, access, mine);

    const { identity, door, slaves } = this;
    this.ready = untilReady(
      { environment, identity, hosts, services, door, slaves },
      { ...mine, dependsOn: [...onCore, ...onSlaves] },
    );
    const usable = logins ? closeZooKeeper(logins, hosts, { ...mine, dependsOn: this.ready }) : this.ready;
    // When the whole cluster goes, nobody is asked to remove its apps: there may be nobody left to answer.
    const inCluster = { ...mine, deletedWith: identity };
    const onMarathon = { ...inCluster, dependsOn: usable };
    if (environment.chronos.placement === "marathon") {
      runChronosOnMarathon(environment, local, hosts, keys, onMarathon);
    }
    const registry =
      environment.appRegistry && slaves.number > 0
        ? runAppRegistry({ environment, identity, local, hosts, keys, logins }, onMarathon)
        : undefined;
    const { apps, pushed } = pushImages(args.apps, { environment, identity, door, local, registry }, mine);
    runApps(apps, { environment, hosts, keys, logins, ready: pushed ?? usable }, inCluster);
  }

  /** URLs that a browser on the user's machine can open, once everything answers. */
  endpoints(): Record<string, string> {
    const port = this.door.httpsPort === 443 ? "" : `:${this.door.httpsPort}`;
    const url = (name: string) => `https://${name}.${this.domain}${port}`;
    return {
      frontDoor: `https://${this.domain}${port}`,
      mesos: url("mesos"),
      marathon: url("marathon"),
      chronos: url("chronos"),
    };
  }

  zooKeeper(): string {
    return zooKeeperServers(this.core);
  }
}
