import type { OidcSettings } from "@drover/lib/auth-api";
import * as client from "openid-client";
import type { Claims } from "./user";

const limitSeconds = 10;

/** What ties the end of a login to its beginning; the browser keeps it meanwhile. */
export interface Attempt {
  state: string;
  nonce: string;
  verifier: string;
}

/** A provider of OpenID Connect, by the authorization code flow with PKCE. It is first asked at the first login. */
export class Provider {
  private known: Promise<client.Configuration> | undefined;

  /** @param callback where it sends browsers back to */
  constructor(
    private readonly settings: OidcSettings,
    private readonly callback: string,
  ) {}

  /** Where a browser has to go. */
  async begin(): Promise<{ url: URL; attempt: Attempt }> {
    const [state, nonce, verifier] = [client.randomState(), client.randomNonce(), client.randomPKCECodeVerifier()];
    const url = client.buildAuthorizationUrl(await this.configuration(), {
      redirect_uri: this.callback,
      scope: [...new Set(["openid", ...this.settings.scopes])].join(" "),
      state,
      nonce,
      code_challenge: await client.calculatePKCECodeChallenge(verifier),
      code_challenge_method: "S256",
    });
    return { url, attempt: { state, nonce, verifier } };
  }

  /** What the provider says of the user who comes back with this query. */
  async finish(query: URLSearchParams, { state, nonce, verifier }: Attempt): Promise<Claims> {
    const configuration = await this.configuration();
    const checks = { expectedState: state, expectedNonce: nonce, pkceCodeVerifier: verifier };
    const tokens = await client.authorizationCodeGrant(configuration, new URL(`${this.callback}?${query}`), checks);
    const claims = tokens.claims();
    if (!claims) throw new Error("it has sent no ID token");
    const isWhole = this.settings.roleClaim in claims && this.settings.nameClaim in claims;
    if (isWhole || !configuration.serverMetadata().userinfo_endpoint) return claims;
    return { ...(await client.fetchUserInfo(configuration, tokens.access_token, claims.sub)), ...claims };
  }

  private configuration(): Promise<client.Configuration> {
    const { issuer, clientId, clientSecret } = this.settings;
    this.known ??= client
      .discovery(new URL(issuer), clientId, clientSecret, undefined, { timeout: limitSeconds })
      .catch((error) => {
        this.known = undefined;
        throw error;
      });
    return this.known;
  }
}
