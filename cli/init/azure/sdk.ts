// Bundled separately with Microsoft's libraries, which take 45 MB in node_modules. credentials.ts loads it on demand.
import { readFile } from "node:fs/promises";
import {
  bearerTokenAuthenticationPolicy,
  createDefaultHttpClient,
  createHttpHeaders,
  createPipelineFromOptions,
  createPipelineRequest,
} from "@azure/core-rest-pipeline";
import {
  AzureCliCredential,
  ClientAssertionCredential,
  ClientSecretCredential,
  type ClientSecretCredentialOptions,
  type TokenCredential,
} from "@azure/identity";

/** Where Azure is, and how requests get there. */
export interface AzureEndpoints extends ClientSecretCredentialOptions {
  management: string;
}

/** Sends a request to Resource Manager, and accepts any status. @param path with its query */
export type Send = (
  method: "GET" | "POST",
  path: string,
  body?: unknown,
) => Promise<{ status: number; location?: string; text: string }>;

/** Includes retries. */
const timeoutMs = 60_000;

/** Chooses one credential from the variables of Pulumi's provider. A default chain could log in as someone else than Pulumi. */
function credentialOf(env: NodeJS.ProcessEnv, endpoints: AzureEndpoints): TokenCredential {
  const { ARM_TENANT_ID: tenantId, ARM_CLIENT_ID: clientId, ARM_CLIENT_SECRET: secret } = env;
  const { ARM_OIDC_TOKEN: token, ARM_OIDC_TOKEN_FILE_PATH: tokenFile } = env;
  if (tenantId && clientId && secret) return new ClientSecretCredential(tenantId, clientId, secret, endpoints);
  if (tenantId && clientId && env.ARM_USE_OIDC === "true" && (token || tokenFile)) {
    const assertion = async () => token || (await readFile(tokenFile ?? "", "utf8")).trim();
    return new ClientAssertionCredential(tenantId, clientId, assertion, endpoints);
  }
  return new AzureCliCredential({ tenantId: tenantId || undefined, processTimeoutInMs: timeoutMs });
}

/** Logs in. The client retries throttled requests, and uses HTTPS_PROXY. @throws Error when the login fails */
export async function logIn(env: NodeJS.ProcessEnv, endpoints: AzureEndpoints): Promise<Send> {
  const { management, retryOptions, httpClient = createDefaultHttpClient() } = endpoints;
  const credential = credentialOf(env, endpoints);
  const scopes = `${management}/.default`;
  await credential.getToken(scopes, { abortSignal: AbortSignal.timeout(timeoutMs) });
  const pipeline = createPipelineFromOptions({ retryOptions });
  pipeline.addPolicy(bearerTokenAuthenticationPolicy({ credential, scopes }), { phase: "Sign" });
  return async (method, path, body) => {
    const request = createPipelineRequest({
      method,
      url: management + path,
      headers: createHttpHeaders({ accept: "application/json", "content-type": "application/json" }),
      body: JSON.stringify(body),
      abortSignal: AbortSignal.timeout(timeoutMs),
    });
    const { status, headers, bodyAsText } = await pipeline.sendRequest(httpClient, request).catch((error: Error) => {
      throw new Error(`${request.url} cannot be reached: ${error.message}`);
    });
    return { status, location: headers.get("location"), text: bodyAsText ?? "" };
  };
}
