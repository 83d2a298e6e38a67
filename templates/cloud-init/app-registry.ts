/** The cluster's registry, at the name that mesos-dns gives the app `docker`. */
export const appRegistry = { host: "docker.marathon.mesos", port: 5000 } as const;

/** Docker's certificate directory for the registry. */
export const appRegistryFolder = `/etc/docker/certs.d/${appRegistry.host}:${appRegistry.port}`;

/** The CA certificates that Docker trusts for the registry. */
export const registryAuthorityFile = `${appRegistryFolder}/ca.crt`;

/**
 * A slave's registry setup: the CA certificate, which Docker rereads on each pull, and a command that pulls the
 * registry's own image, which that registry cannot serve.
 * @param caCertificate the PEM certificate of the CA that signed the registry's
 */
export function appRegistryClient(caCertificate: string, image: string) {
  return {
    files: [{ path: registryAuthorityFile, content: caCertificate }],
    prepare: [`docker image inspect ${image} >/dev/null 2>&1 || docker pull --quiet ${image} || true`],
  };
}
