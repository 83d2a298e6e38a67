import { cinderFiles } from "../../../stacks/clouds/openstack";

/**
 * What a volume driver asks of OpenStack, as access rules of an application credential: everything else is refused.
 * `**` stands for any path, `*` for one part of it (Keystone's access rules). What stands before a service's own paths
 * differs: a version, often the project, and where services share a port a prefix (`/volume/v3/…`).
 */
export const volumeAccessRules = [
  { service: "volumev3", method: "GET", path: "/**/volumes" },
  { service: "volumev3", method: "GET", path: "/**/volumes/**" },
  { service: "volumev3", method: "POST", path: "/**/volumes" },
  { service: "volumev3", method: "POST", path: "/**/volumes/*/action" },
  { service: "volumev3", method: "PUT", path: "/**/volumes/*" },
  { service: "volumev3", method: "DELETE", path: "/**/volumes/*" },
  { service: "volumev3", method: "GET", path: "/**/snapshots/**" },
  { service: "volumev3", method: "POST", path: "/**/snapshots" },
  { service: "volumev3", method: "DELETE", path: "/**/snapshots/*" },
  { service: "compute", method: "GET", path: "/**/servers/**" },
  { service: "compute", method: "GET", path: "/**/servers/*/os-volume_attachments" },
  { service: "compute", method: "POST", path: "/**/servers/*/os-volume_attachments" },
  { service: "compute", method: "DELETE", path: "/**/servers/*/os-volume_attachments/*" },
];

/** A service of the cloud, as Keystone lists it. */
interface CatalogEntry {
  type: string;
  endpoints: readonly { interface: string; region: string; url: string }[];
}

/**
 * The address of Keystone's version 3, which a catalogue may name with or without the version.
 * @throws Error when the catalogue has no public one
 */
export function keystoneUrl(catalog: readonly CatalogEntry[], region?: string): string {
  const found = catalog
    .filter(({ type }) => type === "identity")
    .flatMap(({ endpoints }) => endpoints)
    .find((endpoint) => endpoint.interface === "public" && (!region || endpoint.region === region));
  if (!found) {
    const where = region ? ` in region ${region}` : "";
    throw new Error(`this cloud's catalogue has no public address of Keystone${where}: see \`openstack catalog list\``);
  }
  return `${found.url.replace(/\/(v3\/?)?$/, "")}/v3`;
}

/** What the volume driver of a slave must know to log in and make volumes: the secret itself is in files that come over SSH. */
export function cinderEnv(
  authUrl: string,
  { region, volumeType }: { region?: string; volumeType?: string },
  ownAuthority: boolean,
): Record<string, string> {
  return {
    VOLUMES_CINDER_AUTH_URL: authUrl,
    ...(region && { VOLUMES_CINDER_REGION: region }),
    ...(volumeType && { VOLUMES_CINDER_DEFAULT_TYPE: volumeType }),
    VOLUMES_CINDER_CREDENTIAL_ID: `file://${cinderFiles.credentialId}`,
    VOLUMES_CINDER_CREDENTIAL_SECRET: `file://${cinderFiles.credentialSecret}`,
    ...(ownAuthority && { NODE_EXTRA_CA_CERTS: cinderFiles.authority }),
  };
}
