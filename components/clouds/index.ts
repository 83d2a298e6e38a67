import type * as pulumi from "@pulumi/pulumi";
import type { Environment } from "../../stacks/environment";
import type { Cloud } from "../cloud";
import type { LocalSetUp } from "../local-setup";
import { checkBlockVolumes } from "../storage/declared-volumes";
import { AzureCloud } from "./azure/azure";
import { DockerCloud } from "./docker/docker";
import { MachinesCloud } from "./machines/machines";
import { OpenStackCloud } from "./openstack/openstack";
import { checkPlugin } from "./plugin";

/** The cloud that an environment asks for. The SDKs load a resource's code when it is first used, so the others' cost nothing. */
export function cloudOf(environment: Environment, local: LocalSetUp, opts?: pulumi.ComponentResourceOptions): Cloud {
  checkPlugin(environment);
  checkBlockVolumes(environment);
  const name = `${environment.name}-${environment.cloud}`;
  switch (environment.cloud) {
    case "docker":
      return new DockerCloud(name, { environment, local }, opts);
    case "machines":
      return new MachinesCloud(name, { environment, local }, opts);
    case "openstack":
      return new OpenStackCloud(name, { environment }, opts);
    case "azure":
      return new AzureCloud(name, { environment }, opts);
  }
}
