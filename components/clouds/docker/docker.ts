import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { hostRepositoryMount } from "@drover/lib/backup/service";
import { blockStoreFolder, loopControl, loopDeviceRule } from "@drover/lib/block-volume";
import { packageRoot } from "@drover/lib/roots";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { childName } from "../../../plugins/drover/sdk/names";
import { gatewayAddress, loadBalancerAddress } from "../../../stacks/addresses";
import { splitName } from "../../../stacks/cluster-resources";
import { ConfigurationError, type Environment, type PlannedMachine } from "../../../stacks/environment";
import { invalidSetting } from "../../../stacks/invalid-setting";
import { repositoryFolder } from "../../../stacks/settings/backup";
import { renderMetaData } from "../../../templates/cloud-init/user-data";
import { renderLoadBalancer } from "../../../templates/haproxy/load-balancer";
import type { ConfigPart } from "../../../templates/machine/config";
import type { BuildRecord } from "../../build-record";
import type { Cloud, PublicEndpoint, Slaves } from "../../cloud";
import { engineLimits } from "../../confinement";
import { imageOf } from "../../images";
import type { CloudParts, CoreMachine } from "../../machines/machine";
import { rollingUpdate } from "../../machines/slave-drain";
import type { UserData } from "../../machines/user-data";
import { keepData, keptIf } from "../../retention";
import { declaredVolume } from "../../storage/block-volume";
import { keepsBlockVolumes, type PlannedVolume } from "../../storage/declared-volumes";
import { blockStore, dataDisk } from "./names";
import { layersFolder, seedMachineScript } from "./seed-script";

export interface DockerCloudArgs {
  environment: Environment;
  build: BuildRecord;
  /** The names in the state of image disks that earlier releases named after their images. */
  imageDisks: Promise<readonly string[]>;
}

/** What systemd, Docker and FUSE need inside a container. Not every host can grant --privileged. */
const machineCapabilities = ["CAP_SYS_ADMIN", "CAP_NET_ADMIN", "CAP_SYS_PTRACE"];

/** Docker's embedded DNS server, which every container on a user-defined network has. */
const embeddedResolver = "127.0.0.11";

const loadBalancerMemoryMb = 64;

/** Moving a checkout changes the labels, which must not replace machines and disks. */
const ignoreLabels = ["labels"];

/** The engine adds the `log-opts` of the host's daemon.json to a container's own, which would replace it at every update. */
const ignoreHostValues = [...ignoreLabels, "logOpts"];

/** Containers have neither a machine size nor spot pricing. */
function check({ name, pools }: Environment): void {
  const problems = pools.flatMap((pool) => [
    ...(pool.size ? [invalidSetting(`pools.${pool.name}.size`, pool.size, "machines in Docker have no size")] : []),
    ...(pool.spot ? [invalidSetting(`pools.${pool.name}.spot`, true, "Docker has no spot machines")] : []),
  ]);
  if (problems.length > 0) throw new ConfigurationError(name, problems);
}

/** Machines keep the image that they were created from, and the launcher of release 0.1.0 rejects today's daemon.json. */
function dockerLauncher(): ConfigPart {
  const path = "/usr/local/sbin/machine-dockerd";
  const content = readFileSync(join(packageRoot, "images", "machine", "files", path), "utf8");
  return { name: "docker-launcher", files: [{ path, content, permissions: "0755" }] };
}

/** Machines as containers on one Docker engine: a laptop, or CI. */
export class DockerCloud extends pulumi.ComponentResource implements Cloud {
  static readonly check = check;
  readonly resolvers = [embeddedResolver];
  readonly plansSlaves = true;

  private readonly network: docker.Network;
  /** The volume that holds all block volumes. */
  private readonly blockStore: docker.Volume;
  /** The image layers that machines start with. */
  private readonly layers: docker.Volume;
  /** The block volumes that slaves use, and their order. */
  private readonly beforeSlaves: pulumi.Resource[] = [];
  private readonly environment: Environment;
  private readonly build: BuildRecord;
  private readonly imageDisks: DockerCloudArgs["imageDisks"];
  private readonly added: CloudParts;

  constructor(name: string, args: DockerCloudArgs, opts?: pulumi.ComponentResourceOptions) {
    super("drover:clouds:DockerCloud", name, {}, opts);
    this.environment = args.environment;
    this.build = args.build;
    this.imageDisks = args.imageDisks;
    const tags = args.build.examples ?? {};
    this.added = { parts: [{ name: "examples", images: Object.keys(tags), tags }, dockerLauncher()] };
    const { subnet } = args.environment;
    this.network = new docker.Network(
      childName({ parent: this }, "network"),
      {
        name: this.nameOf("network"),
        ipamConfigs: [{ subnet: subnet.cidr, gateway: gatewayAddress(subnet) }],
        labels: this.labels("network"),
      },
      { parent: this, ignoreChanges: ignoreLabels },
    );
    this.layers = new docker.Volume(
      childName({ parent: this }, "layers"),
      { name: this.nameOf("layers"), labels: this.labels("layers") },
      { parent: this, ignoreChanges: ignoreLabels },
    );
    this.blockStore = new docker.Volume(
      childName({ parent: this }, "block-store"),
      { name: blockStore(args.environment.name), labels: this.labels("block-store") },
      { parent: this, ignoreChanges: ignoreLabels, ...keptIf(keepsBlockVolumes(args.environment)) },
    );
  }

  /** Nothing to push: machines start with the images in their store. */
  publish(build: BuildRecord): BuildRecord {
    return build;
  }

  /** Machines are reached directly. */
  bastion(): undefined {
    return undefined;
  }

  coreMachines(userData: UserData): CoreMachine[] {
    return this.environment.core.map((planned) => {
      const resource = this.machine(planned, userData);
      return { ...planned, added: this.added, instance: resource.id, resource };
    });
  }

  slaves(userData: UserData): Slaves {
    this.beforeSlaves.push(rollingUpdate(this.environment, { parent: this }));
    const machines = this.environment.slaves.map((planned) => ({
      ...planned,
      added: this.added,
      instance: this.machine(planned, userData).id,
    }));
    return { machines, number: machines.length, instances: machines.map(({ instance }) => instance) };
  }

  createLoadBalancer(core: readonly CoreMachine[]): PublicEndpoint {
    const { httpPort, httpsPort, ports } = this.environment.frontDoor;
    const config = renderLoadBalancer({
      ports,
      servers: core.map(({ hostname, address }) => ({ name: hostname, address })),
      httpPort: 80,
      httpsPort: 443,
      serverHttpPort: 80,
      serverHttpsPort: 443,
    });
    const container = new docker.Container(
      childName({ parent: this }, "front-door"),
      {
        name: this.nameOf("front-door"),
        hostname: "front-door",
        image: imageOf("haproxy", this.environment, this.build),
        user: "root",
        restart: "always",
        ...engineLimits(loadBalancerMemoryMb, 1),
        networksAdvanced: [{ name: this.network.name, ipv4Address: loadBalancerAddress(this.environment.subnet) }],
        ports: [
          { ip: "127.0.0.1", external: httpPort, internal: 80 },
          { ip: "127.0.0.1", external: httpsPort, internal: 443 },
          ...ports.map((port) => ({ ip: "127.0.0.1", external: port, internal: port })),
        ],
        uploads: [{ file: "/usr/local/etc/haproxy/haproxy.cfg", content: config }],
        labels: this.labels("front-door"),
        ...boundedLogs,
      },
      {
        parent: this,
        // Otherwise it would be deleted before an unsafe change of the core is rejected.
        dependsOn: core.map(({ resource }) => resource),
        // It owns the host's ports, so replacing it drops requests. A new build of Drover's image must not cause that.
        ignoreChanges: this.environment.images.haproxy ? ignoreHostValues : [...ignoreHostValues, "image"],
        deleteBeforeReplace: true,
      },
    );
    return { address: "127.0.0.1", httpPort, httpsPort, instance: container.id };
  }

  blockVolume(volume: PlannedVolume): void {
    const image = imageOf("volumes", this.environment, this.build);
    const store = this.blockStore.name.apply((name) => ({ volume: name, image }));
    this.beforeSlaves.push(declaredVolume(volume, { parent: this }, store));
  }

  /** Creates a machine: an image disk, a data disk, and the container that boots from them. */
  private machine(planned: PlannedMachine, userData: UserData): docker.Container {
    const { hostname } = planned;
    // The image disk links into the layers, so it must be deleted first.
    const images = this.disk(hostname, "images", { ...this.adoptImageDisk(hostname), dependsOn: this.layers });
    const data = this.disk(hostname, "data", planned.role === "core" ? keepData(this.environment) : {});
    const seed = this.seed(hostname, images);
    const backups = planned.role === "core" ? repositoryFolder(this.environment.backup) : undefined;
    return new docker.Container(
      childName({ parent: this }, hostname),
      {
        name: this.nameOf(hostname),
        hostname,
        image: this.machineImage(),
        capabilities: { adds: machineCapabilities },
        securityOpts: ["seccomp=unconfined", "apparmor=unconfined"],
        cgroupnsMode: this.build.cgroupVersion === 1 ? "host" : "private",
        volumes: [
          { volumeName: images.name, containerPath: "/var/lib/docker" },
          { volumeName: data.name, containerPath: "/disk/ssd" },
          ...(planned.role === "slave" ? [{ volumeName: this.blockStore.name, containerPath: blockStoreFolder }] : []),
          ...(backups ? [{ hostPath: backups, containerPath: hostRepositoryMount }] : []),
          // cgroup v2 delegates a subtree to the container; v1 needs the host's hierarchy.
          ...(this.build.cgroupVersion === 1 ? [{ hostPath: "/sys/fs/cgroup", containerPath: "/sys/fs/cgroup" }] : []),
        ],
        mounts: [{ type: "volume", source: this.layers.name, target: layersFolder, readOnly: true }],
        tmpfs: { "/run": "exec", "/run/lock": "" },
        devices: ["/dev/fuse", ...(planned.role === "slave" ? [loopControl] : [])].map((path) => ({
          hostPath: path,
          containerPath: path,
          permissions: "rwm",
        })),
        ...(planned.role === "slave" && { deviceCgroupRules: [loopDeviceRule] }),
        networksAdvanced: [{ name: this.network.name, ipv4Address: planned.address }],
        restart: "always",
        stopSignal: "SIGRTMIN+3",
        uploads: [
          { file: "/var/lib/cloud/seed/nocloud/user-data", content: userData.of(hostname), permissions: "0600" },
          { file: "/var/lib/cloud/seed/nocloud/meta-data", content: renderMetaData(hostname, hostname) },
        ],
        labels: this.labels(hostname),
        ...boundedLogs,
      },
      {
        parent: this,
        // Slaves must be deleted before the volumes that they use.
        dependsOn: planned.role === "slave" ? [seed, ...this.beforeSlaves] : seed,
        // A running machine is updated in place. Those of earlier releases have a hash of their user data in `envs`,
        // and their own copy of the layers instead of `mounts`.
        ignoreChanges: [...ignoreHostValues, "uploads", "image", "envs", "mounts"],
        deleteBeforeReplace: true,
      },
    );
  }

  private disk(hostname: string, purpose: string, opts: pulumi.CustomResourceOptions = {}): docker.Volume {
    return new docker.Volume(
      childName({ parent: this }, `${hostname}-${purpose}`),
      {
        name: purpose === "data" ? dataDisk(this.environment.name, hostname) : this.nameOf(`${hostname}-${purpose}`),
        labels: this.labels(hostname),
      },
      pulumi.mergeOptions(opts, { parent: this, ignoreChanges: ignoreLabels }),
    );
  }

  /** Earlier releases named a slave's image disk after its images. It keeps that name, because a new disk needs a new machine. */
  private adoptImageDisk(hostname: string, suffix = ""): pulumi.CustomResourceOptions {
    const own = childName({ parent: this }, `${hostname}-images`);
    const isFormer = (disk: string) => splitName(disk).name.replace(/-\w+$/, "") === `${hostname}-images`;
    const name = this.imageDisks.then((disks) => `${disks.findLast(isFormer) ?? own}${suffix}`);
    return { aliases: [{ name }], ignoreChanges: ["name"] };
  }

  /** Fills a new image disk, once. */
  private seed(hostname: string, disk: docker.Volume): docker.Container {
    const volumes = disk.mountpoint.apply((mountpoint) => dirname(dirname(mountpoint)));
    return new docker.Container(
      childName({ parent: this }, `${hostname}-images-seed`),
      {
        name: this.nameOf(`${hostname}-images-seed`),
        image: this.machineImage(),
        command: ["sh", "-c", seedMachineScript, "seed", this.build.store, disk.name, this.layers.name],
        networkMode: "none",
        volumes: [{ hostPath: volumes, containerPath: "/volumes" }],
        mustRun: false,
        attach: true,
        ...engineLimits(256, 1),
        labels: this.labels(hostname),
        ...boundedLogs,
      },
      pulumi.mergeOptions(this.adoptImageDisk(hostname, "-seed"), {
        parent: this,
        deleteBeforeReplace: true,
        ignoreChanges: [...ignoreHostValues, "image", "command"],
      }),
    );
  }

  private machineImage(): string {
    const image = this.build.images.machine;
    if (!image) throw new Error("the image machine is missing. Run: drover setup");
    return image;
  }

  private nameOf(part: string): string {
    return `drover-${this.environment.name}-${part}`;
  }

  /** Labels that identify an object's stack, checkout and machine. */
  private labels(part: string): { label: string; value: string }[] {
    return [
      { label: "drover.stack", value: this.environment.name },
      { label: "drover.clone", value: this.build.clone },
      { label: "drover.part", value: part },
    ];
  }
}

/** Limits the size of Docker's log of a container. */
const boundedLogs = { logDriver: "json-file", logOpts: { "max-size": "10m", "max-file": "3" } };
