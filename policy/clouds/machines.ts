import { parseUserData } from "../model/user-data";
import { text } from "../resource";
import { type CloudModel, kindOf } from "./cloud";

/** Existing servers, which are resources of the drover provider. */
export const ownMachinesModel: CloudModel = {
  kinds: {},
  machine(resource) {
    if (kindOf(resource) !== "OwnMachine") return undefined;
    const userData = parseUserData(text(resource.inputs.userData));
    return { count: 1, zones: [], userData, cloudLogin: { password: false } };
  },
  openings: () => [],
  billed: () => [],
  unencryptedDisks: () => [],
  disksDeletedWithMachine: () => 0,
  isPublicAddress: () => false,
  publicSlave: () => [],
};
