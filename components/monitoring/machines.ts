import type * as pulumi from "@pulumi/pulumi";
import { InstalledService } from "../../plugins/drover/sdk/resources";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment } from "../../stacks/environment";
import type { MachineService } from "../../templates/machine-service";
import { nodeExporter } from "../../templates/monitoring/node-exporter";
import { expectedSlaves, healMetrics, zooKeeperMetrics } from "../../templates/monitoring/textfiles";
import type { Cloud, Slaves } from "../cloud";
import { builtImages, imageOf } from "../images";
import type { LocalSetUp } from "../local-setup";
import type { Access, CoreHost } from "../machines/core-host";
import type { Machine } from "../machines/machine";
import type { MachineParts } from "../machines/parts";
import { sshTarget } from "../machines/ssh-target";

export interface MachineMonitoringArgs extends Access {
  cloud: Cloud;
  local: LocalSetUp;
  hosts: readonly CoreHost[];
  slaves: Slaves;
  /** Exists once all slaves have joined and the shared volume runs. */
  ready: pulumi.Resource;
}

/** Installs node-exporter over SSH, so that switching monitoring replaces no machine. */
export function monitorMachines(args: MachineMonitoringArgs, opts: pulumi.CustomResourceOptions): void {
  const { environment, identity, bastion, cloud, local, hosts, slaves, ready } = args;
  const install = (machine: Machine, service: MachineService, after: pulumi.Resource[], images: string[] = []) =>
    new InstalledService(
      `${service.name}-${machine.hostname}`,
      {
        machine: sshTarget(environment.name, machine, identity, bastion),
        machineId: machine.instance,
        service,
        images,
        pull: cloud.pullAfter && true,
        bootLog: cloudFacts(environment).bootLog(environment.name, machine.hostname),
        timeoutSeconds: environment.readyTimeoutSeconds,
      },
      { ...opts, dependsOn: after, deletedWith: identity },
    );
  const image = imageOf("node-exporter", environment, local);
  const exporter = nodeExporter(image);
  const built = builtImages(environment, local).filter((each) => each === image);
  for (const slave of slaves.machines) install(slave, exporter, [...(cloud.pullAfter ?? [])], built);

  const hostnames = slaves.machines.map(({ hostname }) => hostname);
  const isReplicated = environment.sharedVolume.enabled && hosts.length > 1;
  for (const host of hosts) {
    install(host.machine, exporter, [host.ready]);
    // Only after new slaves have joined, so that scaling up raises no alert.
    install(host.machine, expectedSlaves(hostnames, slaves.number - hostnames.length), [ready]);
    install(host.machine, zooKeeperMetrics(host.machine.address), [ready]);
    if (isReplicated) install(host.machine, healMetrics(), [ready]);
  }
}

/** The cloud creates the members of a scale set by itself, so they get node-exporter in their user data. */
export function scaleSetExporter(
  environment: Environment,
  imageOf: (name: "node-exporter") => string,
): MachineParts | undefined {
  if (!environment.monitoring || !cloudFacts(environment).slavesDrainThemselves) return undefined;
  const { files, units } = nodeExporter(imageOf("node-exporter"));
  return { files, units };
}
