import type { ZookeeperClient } from "./client";
import { isZookeeperError } from "./errors";

/** The format of a service's data in ZooKeeper. The version is the content of the node that the data is stored under. */
export interface DataFormat {
  /** Names the service in errors, for example `Marathon`. */
  service: string;
  /** The version that this release writes, which is the newest that it can read. */
  version: number;
}

/** The version of data that carries none. */
const unversioned = 1;

/** The stored data has a format that this release cannot read. */
export class UnsupportedFormatError extends Error {
  constructor({ service, version }: DataFormat, path: string, found: string) {
    super(
      `cannot read ${service}'s data in ZooKeeper at ${path}: it has ${found}, and this release supports format versions up to ${version}. Nothing was changed. Run the Drover release that wrote the data, or a newer one.`,
    );
    this.name = "UnsupportedFormatError";
  }
}

/**
 * Checks the format of the data under `path` without writing anything.
 * @returns the stored version, or undefined if there is none
 * @throws UnsupportedFormatError if the version is newer than `format.version` or unreadable
 */
export async function assertSupportedFormat(
  client: ZookeeperClient,
  path: string,
  format: DataFormat,
): Promise<number | undefined> {
  const node = await client.get(path).catch((error: unknown) => {
    if (!isZookeeperError(error, "NO_NODE")) throw error;
  });
  return node ? supportedVersion(node.data, path, format) : undefined;
}

/**
 * Checks the format of the data under `path`, then records `format.version` there. A service calls this before its
 * first write. Releases without format versions ignore the node's content.
 * @returns the version that the data had
 * @throws UnsupportedFormatError if the version is newer than `format.version` or unreadable
 */
export async function claimFormat(client: ZookeeperClient, path: string, format: DataFormat): Promise<number> {
  await client.mkdirp(path);
  const node = await client.get(path);
  const stored = supportedVersion(node.data, path, format);
  if (stored === format.version) return stored;
  try {
    // The write is conditional, so it cannot lower a version that a newer release has just recorded.
    await client.set(path, Buffer.from(JSON.stringify({ formatVersion: format.version })), node.version);
  } catch (error) {
    if (!isZookeeperError(error, "BAD_VERSION")) throw error;
    return claimFormat(client, path, format);
  }
  return stored ?? unversioned;
}

/**
 * Reads the content of the node at `path`, for example from a backup.
 * @returns undefined if the data carries no version
 * @throws UnsupportedFormatError if the version is newer than `format.version` or unreadable
 */
export function supportedVersion(data: Buffer, path: string, format: DataFormat): number | undefined {
  if (data.length === 0) return undefined;
  const version = parseVersion(data);
  if (version === undefined) throw new UnsupportedFormatError(format, path, "an unreadable format version");
  if (version > format.version) throw new UnsupportedFormatError(format, path, `format version ${version}`);
  return version;
}

function parseVersion(data: Buffer): number | undefined {
  try {
    const { formatVersion } = JSON.parse(data.toString("utf8"));
    return Number.isInteger(formatVersion) && formatVersion >= unversioned ? formatVersion : undefined;
  } catch {
    return undefined;
  }
}
