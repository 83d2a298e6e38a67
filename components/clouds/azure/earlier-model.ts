import { deletesMembers, type ScaleSetInputs } from "../../../operations/drain/scale-set-change";

/** What a scale set of release 0.2.0 has in its model instead of a bootstrap. */
export interface EarlierModel {
  customData: string;
  extensionProfile: object;
  /** The attribute `drover_revision` of its agents. They would have to be drained to lose it. */
  revision: string;
}

interface Profile {
  osProfile?: { customData?: string; linuxConfiguration?: { ssh: { publicKeys: { keyData: string }[] } } };
  extensionProfile?: object;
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
  const sameCapacity = {
    ...wanted,
    identity: recorded.identity,
    sku: { ...wanted.sku, capacity: recorded.sku?.capacity },
  };
  return deletesMembers(recorded, sameCapacity) ? undefined : { customData, extensionProfile, revision };
}
