import type { ConfigPart } from "../machine/config";

/** The cluster's registry, at the name that mesos-dns gives the app `docker`. */
export const appRegistry = { host: "docker.marathon.mesos", port: 5000 } as const;

/** Docker's certificate directory for the registry. */
export const appRegistryFolder = `/etc/docker/certs.d/${appRegistry.host}:${appRegistry.port}`;

/**
 * Lets a slave use the registry, and run it: the registry cannot serve its own image.
 * @param authorities the PEM certificates of the CAs that may sign the registry's. Docker rereads them at each pull.
 */
export function appRegistryClient(authorities: string, image: string): ConfigPart {
  return { name: "registry", files: [{ path: `${appRegistryFolder}/ca.crt`, content: authorities }], images: [image] };
}
