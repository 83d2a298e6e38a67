import { accessSecrets } from "@drover/lib/access";
import type { AuthApiSettings } from "@drover/lib/auth-api";
import { edgePort } from "@drover/lib/ports";
import * as pulumi from "@pulumi/pulumi";
import type { Identity } from "../../plugins/drover/sdk/resources";
import type { Environment } from "../../stacks/environment";
import { derive } from "../auth/logins";
import type { CoreContext } from "../core/core-service";
import { publicUrl } from "../core/ports";
import type { CertificateFiles } from "./certificate-files";

const settingsFile = "/door.json";
const providerCaFile = "/provider-ca.pem";

/**
 * The route controller's settings for OpenID Connect and the audit log. They have a password even without internal
 * authentication.
 */
export function authApiParts(
  environment: Environment,
  identity: Identity,
  { providerCa }: CertificateFiles,
): CoreContext["authApi"] {
  const { core, oidc } = environment;
  return ({ id }) => {
    const content = pulumi
      .all([identity.seeds, identity.username, identity.password])
      .apply(([seeds, username, password]) => {
        const { sessionKey } = accessSecrets({ username, password });
        const settings: AuthApiSettings = {
          peers: core.filter((other) => other.id !== id).map(({ address }) => `http://${address}:${edgePort}`),
          credentials: seeds.map((seed) => ({ user: "audit", password: derive(seed, "audit log").toString("hex") })),
          auditMb: environment.retention.auditMb,
          ...(oidc && { oidc: { ...oidc, frontDoor: publicUrl(environment), sessionKey } }),
        };
        return JSON.stringify(settings);
      });
    return {
      env: { EDGE_DOOR: `file://${settingsFile}`, ...(providerCa && { NODE_EXTRA_CA_CERTS: providerCaFile }) },
      files: [
        { path: settingsFile, content: pulumi.secret(content), permissions: "0600" },
        ...(providerCa ? [{ path: providerCaFile, content: providerCa }] : []),
      ],
    };
  };
}
