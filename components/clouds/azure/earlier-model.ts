import { isDeepStrictEqual } from "node:util";
import { parse } from "yaml";
import { deletesMembers, type ScaleSetInputs } from "../../../operations/drain/scale-set-change";
import { keyLines } from "../../../templates/azure/first-boot-script";
import { bootPart } from "../../../templates/cloud-init/boot";
import { awaitFetchKeys } from "../../../templates/machine/catch-up";
import { filesOf } from "../../../templates/machine/config";

/** What a scale set of release 0.2.0 has in its model instead of a bootstrap. */
export interface EarlierModel {
  customData: string;
  extensionProfile: object;
  /** The attribute `drover_revision` of its agents. They would have to be drained to lose it. */
  revision: string;
}

interface Profile {
  osProfile?: { customData?: string; linuxConfiguration?: { ssh: { publicKeys: { keyData: string }[] } } };
  extensionProfile?: { extensions?: { protectedSettings?: { script?: string } }[] };
}

/**
 * Any change of a model replaces all members and deletes their persistent volumes. A scale set of release 0.2.0 therefore
 * keeps its user data, which holds that release's whole configuration, until something else changes the model.
 * @param wanted the inputs that are known without any other resource
 * @param authorizedKeys the cluster's. A model with others has secrets that a rotation withdraws.
 * @returns undefined if the scale set gets today's bootstrap
 */
export function earlierModel(
  recorded: ScaleSetInputs | undefined,
  wanted: ScaleSetInputs,
  authorizedKeys: string | undefined,
): EarlierModel | undefined {
  const { osProfile, extensionProfile = {} } = (recorded?.virtualMachineProfile ?? {}) as Profile;
  const { customData = "", linuxConfiguration } = osProfile ?? {};
  const revision = /drover_revision:(r[0-9a-f]+)/.exec(Buffer.from(customData, "base64").toString())?.[1];
  const hasKeys = authorizedKeys !== undefined && linuxConfiguration?.ssh.publicKeys[0]?.keyData === authorizedKeys;
  if (!recorded || !revision || !hasKeys) return undefined;
  return hasSameHardware(recorded, wanted) ? { customData, extensionProfile, revision } : undefined;
}

/**
 * The user data for a scale set's model, in base64. A release that changes only the boot script must not replace the
 * members, which get that script with their configuration. The recorded one therefore stays until the model changes.
 */
export function modelUserData(recorded: ScaleSetInputs | undefined, wanted: ScaleSetInputs, userData: string): string {
  const { customData } = ((recorded?.virtualMachineProfile ?? {}) as Profile).osProfile ?? {};
  const isKept =
    recorded &&
    customData &&
    hasSameHardware(recorded, wanted) &&
    isDeepStrictEqual(withoutBootScript(Buffer.from(customData, "base64").toString()), withoutBootScript(userData));
  return isKept ? customData : Buffer.from(userData).toString("base64");
}

/**
 * The extension's script for a scale set's model, in base64. The recorded one stays while it has the same keys, unless
 * the model changes anyway.
 * @param customData the result of {@link modelUserData}
 */
export function modelScript(
  recorded: ScaleSetInputs | undefined,
  wanted: ScaleSetInputs,
  customData: string,
  script: string,
): string {
  const { osProfile, extensionProfile } = (recorded?.virtualMachineProfile ?? {}) as Profile;
  const known = extensionProfile?.extensions?.[0]?.protectedSettings?.script;
  const isKept =
    recorded &&
    known &&
    osProfile?.customData === customData &&
    hasSameHardware(recorded, wanted) &&
    isDeepStrictEqual(keyLines(Buffer.from(known, "base64").toString()), keyLines(script));
  return isKept ? known : Buffer.from(script).toString("base64");
}

function withoutBootScript(userData: string): object {
  const config: { write_files?: { path: string }[] } | null = parse(userData);
  const bootFiles = [bootPart({}), awaitFetchKeys("")].flatMap(filesOf).map(({ path }) => path);
  return { ...config, write_files: config?.write_files?.filter(({ path }) => !bootFiles.includes(path)) };
}

function hasSameHardware(recorded: ScaleSetInputs, wanted: ScaleSetInputs): boolean {
  const sameCapacity = {
    ...wanted,
    identity: recorded.identity,
    sku: { ...wanted.sku, capacity: recorded.sku?.capacity },
  };
  return !deletesMembers(recorded, sameCapacity);
}
