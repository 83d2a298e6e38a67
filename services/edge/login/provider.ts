import type { OidcSettings } from "@drover/lib/auth-api";
import * as client from "openid-client";
import type { Claims } from "./user";

const timeoutSeconds = 10;

/** Binds the callback to the start of a login. The browser stores it in a cookie. */
export interface Attempt {
  state: string;
  nonce: string;
  verifier: string;
}

/** An OpenID Connect client, using the authorization code flow with PKCE. Discovery runs at the first login. */
export class Provider {
  private discovered: Promise<client.Configuration> | undefined;

  /** @param callback the redirect URI */
  constructor(
    private readonly settings: OidcSettings,
    private readonly callback: string,
  ) {}

  /** Starts a login and returns the authorization URL. */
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

  /** Exchanges the callback's query for the user's claims. */
  async finish(query: URLSearchParams, { state, nonce, verifier }: Attempt): Promise<Claims> {
    const configuration = await this.configuration();
    const checks = { expectedState: state, expectedNonce: nonce, pkceCodeVerifier: verifier };
    const tokens = await client.authorizationCodeGrant(configuration, new URL(`${this.callback}?${query}`), checks);
    const claims = tokens.claims();
    if (!claims) throw new Error("the provider returned no ID token");
    const hasAllClaims = this.settings.roleClaim in claims && this.settings.nameClaim in claims;
    if (hasAllClaims || !configuration.serverMetadata().userinfo_endpoint) return claims;
    return { ...(await client.fetchUserInfo(configuration, tokens.access_token, claims.sub)), ...claims };
  }

  private configuration(): Promise<client.Configuration> {
    const { issuer, clientId, clientSecret } = this.settings;
    this.discovered ??= client
      .discovery(new URL(issuer), clientId, clientSecret, undefined, { timeout: timeoutSeconds })
      .catch((error) => {
        this.discovered = undefined;
        throw error;
      });
    return this.discovered;
  }
}
