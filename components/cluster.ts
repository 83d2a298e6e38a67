import * as pulumi from "@pulumi/pulumi";
import { clusterType } from "../plugins/drover/sdk/names";
import { acceptAppsFromCode, deployDeclaredApps } from "./apps/apps";
import { createCloud } from "./clouds";
import type { ClusterArgs } from "./cluster-args";
import {
  clusterOutputs,
  createCoreMachines,
  createFoundation,
  createSlaves,
  finishRotationStep,
  prepareForApps,
  startControlPlane,
  tidyMachines,
  waitUntilReady,
} from "./cluster-steps";
import { declareCluster } from "./declaration";
import type { ClusterOutputs } from "./outputs";

/**
 * A Mesos cluster: core machines with ZooKeeper, the masters, Marathon, Chronos and DNS, a load balancer, and slaves.
 * Its resources are named `<name>/…`, except in the cluster `drover-<stack>`, whose resources have no prefix.
 * @example
 * const shop = new Cluster("shop", { cloud: "docker", slaves: 3 });
 * export const marathon = shop.endpoints.marathon;
 */
export class Cluster extends pulumi.ComponentResource implements ClusterOutputs {
  declare readonly endpoints: ClusterOutputs["endpoints"];
  declare readonly machines: ClusterOutputs["machines"];
  declare readonly slaves: ClusterOutputs["slaves"];
  declare readonly bastion: ClusterOutputs["bastion"];
  declare readonly frontDoorAddress: ClusterOutputs["frontDoorAddress"];
  declare readonly zookeeper: ClusterOutputs["zookeeper"];
  declare readonly dnsServers: ClusterOutputs["dnsServers"];
  declare readonly taskLimits: ClusterOutputs["taskLimits"];
  declare readonly credentials: ClusterOutputs["credentials"];
  declare readonly frameworks: ClusterOutputs["frameworks"];
  declare readonly caCertificate: ClusterOutputs["caCertificate"];
  declare readonly ssh: ClusterOutputs["ssh"];

  /** @throws Error that lists each invalid argument, before any resource is changed */
  constructor(name: string, args: ClusterArgs = {}, opts: pulumi.ComponentResourceOptions = {}) {
    const declaration = declareCluster(name, args, opts);
    super(clusterType, name, {}, declaration.opts);

    const cloud = createCloud(declaration, this);
    const foundation = createFoundation(declaration, cloud, this);
    const core = createCoreMachines(foundation, declaration.certificateFiles);
    const controlPlane = startControlPlane(foundation, core);
    const endpoint = cloud.createLoadBalancer(core.machines);
    const slaves = createSlaves(foundation, core, controlPlane);
    const ready = waitUntilReady(foundation, core, controlPlane, slaves, endpoint);
    const { target, apps, ownApps } = prepareForApps(foundation, core, { ready, endpoint, declared: declaration.apps });
    tidyMachines(foundation, core, slaves, [ready, ...ownApps]);
    deployDeclaredApps(target, apps, args.apps, this);
    const appsFromCode = acceptAppsFromCode(this, declaration, target);
    finishRotationStep(declaration, () => [this, cloud, ...appsFromCode]);

    const outputs = clusterOutputs(foundation, core, slaves, endpoint);
    Object.assign(this, outputs);
    this.registerOutputs({ ...outputs });
  }
}
