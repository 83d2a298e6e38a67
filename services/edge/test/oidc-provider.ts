import { once } from "node:events";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import Provider from "oidc-provider";
import { testCertificate } from "../../../templates/haproxy/test/certificate";

export const client = { clientId: "drover", clientSecret: "of the client" };

/**
 * A real OpenID Connect provider whose login page accepts any password.
 * @param accounts claims by login name
 */
export async function startProvider(callback: string, accounts: Record<string, object>) {
  const pem = await testCertificate("localhost");
  const server = createServer({ cert: pem, key: pem }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const issuer = `https://localhost:${(server.address() as AddressInfo).port}`;
  const provider = new Provider(issuer, {
    clients: [
      {
        client_id: client.clientId,
        client_secret: client.clientSecret,
        redirect_uris: [callback],
        token_endpoint_auth_method: "client_secret_post",
      },
    ],
    ttl: { Interaction: 600, Session: 600, Grant: 600, AccessToken: 600, IdToken: 600 },
    pkce: { required: () => true },
    claims: { email: ["email", "email_verified"], profile: ["groups"] },
    findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, ...accounts[sub] }) }),
  });
  server.on("request", provider.callback());
  return { issuer, pem, stop: () => server.close().closeAllConnections() };
}
