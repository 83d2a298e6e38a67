import { isDue } from "../../../operations/pki/renewal";
import { issueMemberCertificate } from "../pki/certificates";
import type { ResourceHandler } from "../server/resource";

export interface CertificateInputs {
  /** The signing CA, which is the cluster's. */
  caCertificate: string;
  caKey: string;
  /** The subject; a host name for a server. */
  commonName: string;
}

export interface CertificateOutputs {
  /** PEM. */
  certificate: string;
  /** PEM, PKCS #8. */
  key: string;
}

async function issue({ caCertificate, caKey, commonName }: CertificateInputs): Promise<CertificateOutputs> {
  const { certificate, key } = await issueMemberCertificate({ caCertificate, caKey }, commonName);
  return { certificate, key };
}

/** A certificate for internal TLS. It is reissued when it is due, or when the CA or the name changes. */
export const certificate: ResourceHandler<CertificateInputs, CertificateOutputs> = {
  changed: (olds, news) =>
    olds.caCertificate !== news.caCertificate ||
    olds.commonName !== news.commonName ||
    isDue(olds.certificate, olds.caCertificate),
  create: issue,
  update: (_olds, news) => issue(news),
};
