import { createRequire } from "node:module";
import { compile, shipped, type Target } from "../../compile/compile";
import { tryExec } from "../../host/exec";
import type { AzureEndpoints } from "./sdk";
import { Subscription } from "./subscription";

export const azureSdkTarget: Target = shipped("azure-sdk", "cli/init/azure/sdk.ts", true);

export const publicAzure: AzureEndpoints = { management: "https://management.azure.com" };

export const azureHelp = `Azure credentials are required. Use either
  - a service principal in ARM_SUBSCRIPTION_ID, ARM_TENANT_ID, ARM_CLIENT_ID and ARM_CLIENT_SECRET, or
  - \`az login\`, and select the subscription with \`az account set --subscription <id>\`.
To create a service principal, run: az ad sp create-for-rbac --role Owner --scopes /subscriptions/<id>
The account needs Owner, or Contributor and User Access Administrator, because the stack defines and assigns a role.`;

/**
 * Logs in with the service principal in the environment variables, or else with the Azure CLI's login.
 * @throws Error that explains how to provide credentials, or why they were rejected
 */
export async function openSubscription(endpoints = publicAzure, env = process.env): Promise<Subscription> {
  const id =
    env.ARM_SUBSCRIPTION_ID || (await tryExec("az", ["account", "show", "--query", "id", "--output", "tsv"], 30_000));
  if (!id) throw new Error(azureHelp);
  const { code } = await compile(azureSdkTarget);
  const { logIn } = createRequire(code)(code) as typeof import("./sdk");
  const send = await logIn(env, endpoints).catch((error: Error) => {
    throw new Error(`cannot log in to Azure: ${error.message}\n${azureHelp}`);
  });
  return new Subscription(id.trim(), send);
}
