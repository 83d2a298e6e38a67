import { createDefaultHttpClient } from "@azure/core-rest-pipeline";
import type { AzureEndpoints } from "../azure/sdk";
import type { MockResponse } from "./server";

const authorityHost = "https://login.invalid";

/** Azure's libraries insist on HTTPS. These hosts cannot exist, and every request for them goes to the test's server. */
export function azureAt(server: string): AzureEndpoints {
  const client = createDefaultHttpClient();
  return {
    authorityHost,
    management: "https://management.invalid",
    disableInstanceDiscovery: true,
    retryOptions: { retryDelayInMs: 1, maxRetryDelayInMs: 1 },
    httpClient: {
      sendRequest(request) {
        const { hostname, pathname, search } = new URL(request.url);
        if (!hostname.endsWith(".invalid")) throw new Error(`a test tried to reach ${hostname}`);
        const url = server + pathname + search;
        return client.sendRequest({ ...request, url, agent: undefined, allowInsecureConnection: true });
      },
    },
  };
}

export const principal = {
  ARM_SUBSCRIPTION_ID: "s1",
  ARM_TENANT_ID: "t1",
  ARM_CLIENT_ID: "c1",
  ARM_CLIENT_SECRET: "x&y",
};

export const tokenRequest = "POST /t1/oauth2/v2.0/token";

/** The responses of Microsoft Entra ID that log the principal in. */
export const login: Record<string, MockResponse> = {
  "GET /t1/v2.0/.well-known/openid-configuration": {
    body: {
      issuer: `${authorityHost}/t1/v2.0`,
      authorization_endpoint: `${authorityHost}/t1/oauth2/v2.0/authorize`,
      token_endpoint: `${authorityHost}/t1/oauth2/v2.0/token`,
      jwks_uri: `${authorityHost}/t1/discovery/v2.0/keys`,
    },
  },
  [tokenRequest]: { body: { token_type: "Bearer", expires_in: 3599, access_token: "token-1" } },
};
