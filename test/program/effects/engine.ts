// What Pulumi's engine and the clouds' providers do between two runs of the program, as far as machines are concerned.

import { isDeepStrictEqual } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import { disksByCloud } from "../../../operations/data/clouds";
import { deletedData } from "../../../operations/data/losses";
import { deletesMembers, unsupportedChange } from "../../../operations/drain/scale-set-change";
import { type Summary, summarize } from "../../../plugins/drover/machine-config/summary";
import { blockVolume } from "../../../plugins/drover/resources/block-volume";
import { coreSize } from "../../../plugins/drover/resources/core-size";
import { glusterVolume } from "../../../plugins/drover/resources/gluster-volume";
import { identity } from "../../../plugins/drover/resources/identity";
import { ownMachine } from "../../../plugins/drover/resources/own-machine";
import { type MachineChange, MachinePlan } from "../../../plugins/drover/server/machine-plan";
import type { AnyHandler } from "../../../plugins/drover/server/serve";
import { plain, unknown } from "../../../plugins/drover/server/values";
import { isMachineType } from "../../../stacks/clouds";
import type { ClusterSettings } from "../../../stacks/cluster-resources";
import { environmentOfSettings } from "../../../stacks/reader";
import type { ConfigPart } from "../../../templates/machine/config";
import { replacedBy } from "../../mocks/cloud";
import { build } from "../program";

interface Resource {
  urn: string;
  type: string;
  name: string;
  inputs: Record<string, unknown>;
  ignoreChanges?: string[];
  replaceOnChanges?: string[];
}

/** One run of the program. */
export interface Run {
  settings: ClusterSettings;
  /** By URN, in the order of registration. */
  resources: Map<string, Resource>;
}

/** The usual mocks have constant results. These follow their inputs, as the real ones do. */
function varyMocks(): void {
  const { mocks } = pulumi.runtime.getMonitor() as unknown as { mocks: pulumi.runtime.Mocks };
  const { call, newResource } = mocks;
  mocks.call = (args) => (/:get(Image|Network)$/.test(args.token) ? { id: args.inputs.name } : call(args));
  mocks.newResource = async (args) => {
    const { id, state } = await newResource(args);
    if (args.type !== "drover:index:Identity") return { id, state };
    const { rotation, domain } = args.inputs;
    const keys = ["caCertificate", "caKey", "authorities", "authorizedKeys", "password", "formerPassword"];
    const rotated = {
      ...Object.fromEntries(keys.map((key) => [key, `${key} ${rotation}`])),
      serverCertificate: `certificate ${rotation} of ${domain}`,
      seeds: [{ generation: rotation, secret: `seed ${rotation}` }],
    };
    return { id, state: { ...state, ...rotated } };
  };
}

/** @param digest the tag of the images */
export async function run(args: Record<string, unknown>, digest?: string): Promise<Run> {
  const options = new Map<string, pulumi.ResourceOptions>();
  const observe: pulumi.ResourceTransformation = ({ type, name, opts }) => void options.set(`${type}::${name}`, opts);
  const built = await build("shop", {}, digest, async () => {
    const library = await import("../../../components");
    varyMocks();
    return { machines: new library.Cluster("drover-shop", args, { transformations: [observe] }).machines };
  });
  const resources = [...built.resources].map(([key, { type, name, inputs }]): [string, Resource] => {
    const urn = `urn:pulumi:shop::drover::drover:index:Cluster$${key}`;
    const { ignoreChanges, replaceOnChanges } = options.get(key) ?? {};
    return [urn, { urn, type, name, inputs: plain(inputs) as Resource["inputs"], ignoreChanges, replaceOnChanges }];
  });
  const [settings] = built.settings.values();
  return { settings: plain(settings?.inputs) as ClusterSettings, resources: new Map(resources) };
}

const containerType = "docker:index/container:Container";
const scaleSetType = "azure-native:compute:VirtualMachineScaleSet";

/** The inputs that the Docker plugin changes on a running container. */
const adjustable = ["memory", "restart", "maxRetryCount"];

function differing(from: Resource | undefined, to: Resource | undefined): string[] {
  const keys = Object.keys({ ...from?.inputs, ...to?.inputs });
  return keys.filter((key) => !isDeepStrictEqual(from?.inputs[key], to?.inputs[key]));
}

const applied = (from: Resource | undefined, to: Resource | undefined): string[] =>
  differing(from, to).filter((key) => !(from && to?.ignoreChanges?.includes(key)));

function isReplaced(from: Resource | undefined, to: Resource | undefined): boolean {
  if (!from || !to) return false;
  const keys = applied(from, to);
  if (to.type === containerType) return keys.some((key) => !adjustable.includes(key));
  if (to.type === "drover:index:OwnMachine") {
    return Boolean((ownMachine as AnyHandler).replacedBy?.(to.inputs, from.inputs).length);
  }
  return replacedBy(to.type, keys).length > 0 || keys.some((key) => to.replaceOnChanges?.includes(key));
}

function pairs(before: Run, after: Run) {
  return [...new Map([...before.resources, ...after.resources]).values()].map(({ urn, type, name }) => {
    return { type, name, from: before.resources.get(urn), to: after.resources.get(urn) };
  });
}

/** What the provider reports in a preview of the update. */
export function preview(before: Run, after: Run): MachineChange[] {
  const replaced = pairs(before, after).filter(({ from, to }) => isReplaced(from, to));
  const isNew = (name: unknown) => replaced.some((each) => each.name === name);
  const plan = new MachinePlan(after.settings, before.settings, [...before.resources.values()]);
  const diffs = [...after.resources.values()].flatMap(({ urn, type, name, inputs }) => {
    const recorded = before.resources.get(urn)?.inputs;
    if (!recorded) return [];
    const olds = { ...recorded, ...(type.endsWith("Config") && outputsOf(recorded.parts as ConfigPart[])) };
    const hostname = Object(inputs.machine).hostname;
    // Pulumi first queries the dependents of a resource that it deletes before replacing it.
    if (type === "drover:index:MachineConfig" && isNew(hostname)) {
      return plan.diff({ type, olds, news: { ...recorded, machineId: unknown }, isChecked: false });
    }
    const isRecreated = type === "drover:index:Gate" && isNew(name);
    const news = isRecreated ? { ...recorded, containerId: unknown } : inputs;
    return plan.diff({ type, olds, news, isChecked: !isRecreated });
  });
  return [...plan.start(), ...diffs];
}

/** A base run takes part in many previews. */
const summaries = new WeakMap<ConfigPart[], Summary>();

function outputsOf(parts: ConfigPart[]) {
  if (!summaries.has(parts)) summaries.set(parts, summarize(parts));
  return { summary: summaries.get(parts), behind: [], parts: [] };
}

/** The changes that the provider gets no call for, and so derives from the settings, as "machine: action". */
export function unseenChanges(before: Run, after: Run): string[] {
  const all = pairs(before, after);
  const keeps = (hostname: string) =>
    all.some(
      ({ type, name, from, to }) => name === hostname && isMachineType(type) && from && to && !isReplaced(from, to),
    );
  return all.flatMap(({ type, name, from, to }) => {
    if (type === scaleSetType && from && to) {
      const ofSameSize = {
        ...to.inputs,
        sku: { ...Object(to.inputs.sku), capacity: Object(from.inputs.sku).capacity },
      };
      return deletesMembers(from.inputs, ofSameSize) ? `${name.replace("-", " ")}: replace` : [];
    }
    const service = (from ?? to)?.inputs.name;
    const hostname = name.slice(`${service}-`.length);
    if (type !== containerType || name !== `${service}-${hostname}` || !keeps(hostname)) return [];
    if (!from || !to) return `${hostname}: ${to ? "start" : "stop"} ${service}`;
    return applied(from, to).length > 0 && !isReplaced(from, to) ? `${hostname}: adjust ${service}` : [];
  });
}

const guards = { Identity: identity, CoreSize: coreSize, GlusterVolume: glusterVolume, BlockVolume: blockVolume };

/** Whether a guard rejects the update, or it would delete a disk. */
export function isRejected(before: Run, after: Run): boolean {
  const environment = environmentOfSettings(after.settings);
  // Only a disk that the environment still declares counts. Removing one is a matter of permission.
  const disks = disksByCloud[environment.cloud].planned(environment);
  const isMoved = environmentOfSettings(before.settings).cloud !== environment.cloud;
  const kept = [...before.resources.values()].filter(
    ({ urn, type }) => (isMoved || after.resources.has(urn)) && !/Marathon|Gluster/.test(type),
  );
  const plan = { disks, sharedVolumes: [], apps: [], statefulApps: [], groups: [], jobs: [] };
  const isRefused = pairs(before, after).some(({ type, from, to }) => {
    if (!from || !to) return false;
    if (type === scaleSetType) return unsupportedChange(from.inputs, to.inputs);
    const guard = (guards as Record<string, AnyHandler>)[type.replace("drover:index:", "")];
    return guard?.check?.(from.inputs, to.inputs).length;
  });
  return isRefused || deletedData(kept, plan).length > 0;
}

/** What an update changes if it leaves the running machines alone. */
export function reachOf(before: Run, after: Run): "newMachines" | "cloud" | "none" {
  const all = pairs(before, after);
  const isPinned = ({ type, from, to }: (typeof all)[number]) =>
    isMachineType(type) && differing(from, to).length > applied(from, to).length;
  if (all.some(isPinned)) return "newMachines";
  return all.some(({ type, from, to }) => !type.startsWith("drover:") && applied(from, to).length > 0)
    ? "cloud"
    : "none";
}
