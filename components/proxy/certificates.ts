import type { IngressCertificates } from "@drover/lib/ingress-certificates";
import * as pulumi from "@pulumi/pulumi";
import type { Identity } from "../../plugins/drover/sdk/resources";
import type { Environment } from "../../stacks/environment";
import { aliasHosts } from "../../templates/haproxy/alias";
import type { Logins } from "../auth/logins";
import { zooKeeperUrls } from "../auth/zookeeper";
import { zooKeeperUrl } from "../core/ports";
import type { ServiceFile } from "../core/service-spec";
import { acmeIdentity } from "./acme-account";
import { aliases } from "./aliases";
import type { CertificateFiles } from "./certificate-files";

/** The path in the route controller's container. */
export const certificatesFile = "/certificates.json";

/**
 * The route controllers' certificate settings. HAProxy gets certificates only from them, so a renewal does not restart
 * it.
 */
export function ingressCertificates(
  environment: Environment,
  identity: Identity,
  { given, ca }: CertificateFiles,
  logins?: pulumi.Output<Logins>,
): ServiceFile {
  const { serverCertificate, caCertificate, serverKey, caKey, generations } = identity;
  const { acme } = environment.certificate;
  const tree = "drover/certificates";
  const urls =
    logins?.apply((known) => zooKeeperUrls(environment, tree, known.accepted("core"))) ??
    zooKeeperUrl(environment.core, tree);
  const content = pulumi
    .all([serverCertificate, caCertificate, serverKey, caKey, generations, urls])
    .apply(([own, authority, key, secret, [, other], zookeeper]) => {
      const certificates: IngressCertificates = {
        given: [[own, authority, key].join("\n"), ...(given === undefined ? [] : [given])],
        ...(acme && {
          acme: {
            directory: acme.directory,
            email: acme.email,
            ...(ca && { ca }),
            key: acmeIdentity(secret).key,
            ...(other && { otherKey: acmeIdentity(other.caKey).key }),
            zookeeper,
            hosts: aliases(environment).flatMap((alias) => aliasHosts(alias, environment.domain)),
          },
        }),
      };
      return JSON.stringify(certificates);
    });
  return { path: certificatesFile, content: pulumi.secret(content), permissions: "0600" };
}
