import { tryExec } from "../../host/exec";
import { get } from "../http";

/** Credentials for Azure Resource Manager. */
export interface AzureCredentials {
  subscriptionId: string;
  token: string;
}

/** Azure's URLs, which differ in tests and sovereign clouds. */
export interface AzureEndpoints {
  login: string;
  management: string;
}

export const publicAzure: AzureEndpoints = {
  login: "https://login.microsoftonline.com",
  management: "https://management.azure.com",
};

export const azureHelp = `Azure credentials are required. Use either
  - a service principal in ARM_SUBSCRIPTION_ID, ARM_TENANT_ID, ARM_CLIENT_ID and ARM_CLIENT_SECRET, or
  - \`az login\`, and select the subscription with \`az account set --subscription <id>\`.
To create a service principal, run: az ad sp create-for-rbac --role Owner --scopes /subscriptions/<id>
The account needs Owner, or Contributor and User Access Administrator, because the stack defines and assigns a role.`;

/** Gets a service principal's token with the client credentials grant. */
async function servicePrincipalToken(env: NodeJS.ProcessEnv, { login, management }: AzureEndpoints): Promise<string> {
  const form = new URLSearchParams({
    grant_type: "client_credentials",
    client_id: env.ARM_CLIENT_ID ?? "",
    client_secret: env.ARM_CLIENT_SECRET ?? "",
    scope: `${management}/.default`,
  });
  const headers = { "content-type": "application/x-www-form-urlencoded" };
  const url = `${login}/${encodeURIComponent(env.ARM_TENANT_ID ?? "")}/oauth2/v2.0/token`;
  const request = { method: "POST", headers, body: form.toString() } as const;
  return (await get<{ access_token: string }>(url, request, "Azure rejected the service principal")).access_token;
}

/**
 * Uses the service principal in the environment variables, or else the Azure CLI's login.
 * @throws Error that explains how to provide credentials
 */
export async function findAzureCredentials(endpoints = publicAzure, env = process.env): Promise<AzureCredentials> {
  const { ARM_SUBSCRIPTION_ID, ARM_TENANT_ID, ARM_CLIENT_ID, ARM_CLIENT_SECRET } = env;
  if (ARM_SUBSCRIPTION_ID && ARM_TENANT_ID && ARM_CLIENT_ID && ARM_CLIENT_SECRET) {
    return { subscriptionId: ARM_SUBSCRIPTION_ID, token: await servicePrincipalToken(env, endpoints) };
  }
  const args = ["account", "get-access-token", "--resource", endpoints.management, "--output", "json"];
  const answer = await tryExec("env", [`PATH=${env.PATH ?? ""}`, "az", ...args], 30_000);
  if (answer === undefined) throw new Error(azureHelp);
  const { accessToken, subscription } = JSON.parse(answer) as { accessToken: string; subscription: string };
  return { subscriptionId: ARM_SUBSCRIPTION_ID ?? subscription, token: accessToken };
}
