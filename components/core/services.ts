import type * as pulumi from "@pulumi/pulumi";
import type { Identity } from "../../plugins/drover/sdk/resources";
import type { Environment, PlannedCore } from "../../stacks/environment";
import type { ServiceName } from "../../stacks/settings/services";
import { withLogins } from "../auth/core-services";
import type { BuildRecord } from "../build-record";
import { bind } from "../dns/bind";
import { configServer } from "../dns/config-server";
import { kea } from "../dns/kea";
import { mesosDns } from "../dns/mesos-dns";
import type { CoreHost } from "../machines/core-host";
import { alertmanager } from "../monitoring/alertmanager";
import { prometheus } from "../monitoring/prometheus";
import { edge } from "../proxy/edge";
import { haproxy } from "../proxy/haproxy";
import { backup } from "./backup";
import { chronos } from "./chronos";
import { console } from "./console";
import { type CoreContext, CoreService, type ServiceMember } from "./core-service";
import { marathon } from "./marathon";
import { mesosMaster } from "./mesos-master";
import type { Resize } from "./resize";
import { serviceMounts } from "./service-mounts";
import type { ServiceSpec } from "./service-spec";
import { zooKeeper } from "./zookeeper";

/** The services of every core machine, in order of creation. */
function coreServices(environment: Environment, identity: Identity): Partial<Record<ServiceName, CoreServicePlan>> {
  const { dhcp, backup: settings, monitoring } = environment;
  return {
    zookeeper: zooKeeper,
    "mesos-master": mesosMaster,
    marathon,
    ...(environment.chronos.placement === "core" && { chronos }),
    "mesos-dns": mesosDns,
    "config-server": configServer,
    bind,
    ...(dhcp && { kea }),
    console,
    edge,
    haproxy,
    ...(settings && { backup: (machine) => backup(machine, environment, settings, identity) }),
    ...(monitoring && { alertmanager, prometheus }),
  };
}

type CoreServicePlan = (machine: PlannedCore, context: CoreContext) => ServiceSpec;

/** HAProxy needs a route file to start, and the route controller writes the first one. */
const pairedWith: Partial<Record<ServiceName, ServiceName>> = { haproxy: "edge" };

/** These start first. Without their quorum, the other services would start with no DNS names and no routes. */
const quorumServices: readonly ServiceName[] = ["zookeeper", "mesos-master"];

/** The members of each service, in the order of the core machines. */
export type PlannedServices = ReadonlyMap<ServiceName, readonly ServiceMember[]>;

/** Describes all core services. Their files become part of the machines' configurations. */
export function planCoreServices(context: CoreContext, identity: Identity): PlannedServices {
  const { environment, logins } = context;
  const plans = Object.entries(coreServices(environment, identity)) as [ServiceName, CoreServicePlan][];
  const member = (spec: ServiceSpec): ServiceMember => ({ spec, mounts: serviceMounts(spec, environment) });
  return new Map(
    plans.map(([name, plan]) => [
      name,
      environment.core.map((machine) => member(withLogins(plan(machine, context), environment, logins))),
    ]),
  );
}

/** Creates the containers of all core services. */
export function createCoreServices(
  planned: PlannedServices,
  environment: Environment,
  build: BuildRecord,
  hosts: readonly CoreHost[],
  { resize, identity }: { resize: Resize; identity: Identity },
  opts: pulumi.ComponentResourceOptions,
): CoreService[] {
  const created = new Map<string, CoreService>();
  let quorum: pulumi.Input<pulumi.Resource> = resize.handOver;
  // A new cluster elects its leaders while the other containers are created.
  const lastQuorumMembers = () => quorumServices.flatMap((name) => created.get(name)?.containers.slice(-1) ?? []);
  for (const [name, members] of planned) {
    const order = {
      // Prometheus starts last, so that a new cluster raises no alerts.
      after: [quorum, ...(name === "prometheus" ? created.values() : [])],
      pairedWith: created.get(pairedWith[name] ?? ""),
      ...(quorumServices.includes(name) ? { quorumUntil: identity } : { startsAfter: lastQuorumMembers() }),
    };
    created.set(name, new CoreService(name, { environment, build, hosts, members, ...order }, opts));
    if (name === quorumServices.at(-1)) quorum = resize.after("quorum", [...created.values()]);
  }
  return [...created.values()];
}
