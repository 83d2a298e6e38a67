import type { Resource } from "../resource";
import { azureModel } from "./azure";
import { type CloudModel, type Kind, kindOf } from "./cloud";
import { dockerModel } from "./docker";
import { ownMachinesModel } from "./machines";
import { openStackModel } from "./openstack";

/** By the name of the SDK. */
const models: Readonly<Record<string, CloudModel>> = {
  docker: dockerModel,
  drover: ownMachinesModel,
  "azure-native": azureModel,
  openstack: openStackModel,
};

/** Undefined for a resource that belongs to no cloud. */
export function modelOf({ type }: Resource): CloudModel | undefined {
  return models[type.split(":")[0] ?? ""];
}

/** What is known about the resource's kind. */
export function kindFacts(resource: Resource): Kind | undefined {
  return modelOf(resource)?.kinds[kindOf(resource)];
}
