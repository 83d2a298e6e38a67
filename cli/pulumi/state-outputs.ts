import { signatureKey } from "../../stacks/checkpoint";
import { isMachineType } from "../../stacks/clouds";
import { mainResources, parseUrn } from "../../stacks/cluster-resources";
import type { State, StateResource } from "./deployment";
import type { Outputs } from "./stack";

/** A value of an exported state, with each secret replaced by its plain value. */
export function revealSecrets(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(revealSecrets);
  if (typeof value !== "object" || value === null) return value;
  if (signatureKey in value && "plaintext" in value) return revealSecrets(JSON.parse(String(value.plaintext)));
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, revealSecrets(each)]));
}

/** Pulumi records outputs only when an update succeeds. After a failure, they name machines that it has replaced. */
function withCurrentInstances(outputs: Outputs, resources: readonly StateResource[]): Outputs {
  const current = <Machine extends { hostname: string; instance: string }>(machine: Machine): Machine => {
    const found = resources.find(
      ({ type, urn, pendingReplacement }) =>
        isMachineType(type) && parseUrn(urn).name === machine.hostname && !pendingReplacement,
    );
    // Azure's machines and existing servers keep their resource id when they are recreated.
    const instance = revealSecrets(found?.outputs?.vmId ?? found?.outputs?.instance ?? found?.id);
    return typeof instance === "string" ? { ...machine, instance } : machine;
  };
  const { machines, bastion } = outputs;
  return {
    ...outputs,
    ...(machines && { machines: machines.map(current) }),
    ...(bastion && { bastion: current(bastion) }),
  };
}

/** The main cluster's outputs. Until the first update has finished, some or all are missing. */
export function outputsIn(state: State): Outputs {
  const resources = state.deployment?.resources ?? [];
  // A program need not export them, and the component of an older release has none.
  const ofCluster = mainResources(resources).find(({ type }) => type === "drover:index:Cluster")?.outputs;
  const ofStack = resources.find(({ type }) => type === "pulumi:pulumi:Stack")?.outputs;
  const outputs = revealSecrets(ofCluster?.ssh ? ofCluster : (ofStack ?? {})) as Outputs;
  return withCurrentInstances(outputs, mainResources(resources));
}
