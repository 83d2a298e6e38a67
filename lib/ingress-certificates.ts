/** The certificate settings of an ingress proxy's edge, passed as JSON. */
export interface IngressCertificates {
  /**
   * PEM bundles of certificate, chain and key. The first is the cluster's default, used when SNI is absent or matches
   * no other certificate.
   */
  given: readonly string[];
  /** The account that orders certificates for hosts that `given` does not cover. */
  acme?: AcmeAccount;
}

/** An account with an ACME certificate authority (RFC 8555). */
export interface AcmeAccount {
  /** The CA's directory URL. */
  directory: string;
  /** The PEM CA certificate to trust for the directory, if it is not publicly trusted. */
  ca?: string;
  /** The account's contact address. */
  email: string;
  /** The PEM account key. It also encrypts the certificates that the proxies share. */
  key: string;
  /** During a rotation: the previous or next account key, which may also have encrypted shared certificates. */
  otherKey?: string;
  /** The `zk://` URL under which the proxies share certificates. */
  zookeeper: string;
  /** The host names of the cluster's own services. App host names come from the routes. */
  hosts: readonly string[];
}
