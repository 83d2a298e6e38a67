import type { Environment } from "../../stacks/environment";
import type { Target } from "../compile/compile";
import type { Account, CloudAccount } from "./account";
import { azureAccount } from "./azure/account";
import { azureSdkTarget } from "./azure/credentials";
import { checkExistingServers } from "./machines/check";
import { openStackAccount } from "./openstack/account";

/** The cloud that runs on the host. It has no account. */
export const hostCloud = "docker";

/** Clouds that have accounts, by name. */
export const accounts: Readonly<Record<string, CloudAccount>> = { azure: azureAccount, openstack: openStackAccount };

/** The vendors' SDKs, which are compiled separately so that only their checks load them. */
export const cloudSdkTargets: readonly Target[] = [azureSdkTarget];

/** Existing servers have no cloud bill. */
const ownMachines: Account = { billed: () => [], check: checkExistingServers };

/** The checks for an environment's cloud. Docker has none. */
export function accountOf({ cloud }: Environment): Account | undefined {
  return cloud === "machines" ? ownMachines : accounts[cloud];
}
