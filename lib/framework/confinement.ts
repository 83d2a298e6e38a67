import { posix } from "node:path";
import { booleanFlag, type FlagValues } from "../flags";
import { sharedVolume } from "../shared-volume";
import { blockDrivers } from "./docker-volumes";
import { steersRoot } from "./root-variables";
import { mayUse, ownerOf } from "./volume-owners";

const listFlag = { parse: (text: string) => text.split(",").filter(Boolean), initial: "" };

/** Drover's own flags of Marathon and Chronos: definitions may not ask for their slave, but for those that are listed. */
export const confinementFlags = {
  confine_tasks: booleanFlag(false),
  unconfined: listFlag,
  volume_users: listFlag,
};

export type Confinement = FlagValues<typeof confinementFlags>;

/** Whom a confined task without a container runs as, whatever it asks for. */
export const plainUser = "nobody";

/** @param name an app's or pod's id, a job's name */
export function isConfined(name: string, confinement: Confinement | undefined): boolean {
  return confinement?.confine_tasks === true && !confinement.unconfined.includes(name);
}

type KeyValues = readonly { key: string; value: string }[];

/** What a definition asks of its slave. */
export interface Wishes {
  hostPaths?: readonly string[];
  blockVolumes?: readonly { name: string; options: KeyValues }[];
  /** Of its Docker volumes. */
  drivers?: readonly string[];
  /** Names of Docker networks. */
  networks?: readonly string[];
  uris?: readonly string[];
  parameters?: KeyValues;
  /** Names of the variables, plain and secret, of what has an image. No process of root gets those of other tasks. */
  imageVariables?: readonly string[];
  privileged?: boolean;
  executor?: string;
  /** A pod's sandbox is root's, so only root can run there without an image. */
  plainInPod?: boolean;
}

/** Options of `docker create` that give nothing of the slave, and those of volumes, whose values are looked at. */
const allowedParameters = new Set(
  `add-host cap-drop dns dns-option dns-search entrypoint env hostname init interactive label log-opt memory-swap
  pids-limit read-only shm-size stop-signal tmpfs tty ulimit user volume volume-driver workdir`.split(/\s+/),
);

/** In the sandbox, or a part of the shared volume: never all of it. */
function isTasksPath(path: string): boolean {
  if (path.split("/").includes("..")) return false;
  return !path.startsWith("/") || posix.resolve(path).startsWith(`${sharedVolume.mountPoint}/`);
}

const pathOf = (uri: string) => uri.replace(/^file:\/\//, "");

/** The fetcher is root on the slave. */
function isFetchable(uri: string): boolean {
  const path = pathOf(uri);
  return /^(http|ftp)s?:\/\//.test(uri) || (path.startsWith("/") && isTasksPath(path));
}

const valuesOf = (name: string, parameters: KeyValues = []) =>
  parameters.filter(({ key }) => key === name).map(({ value }) => value);

/** What Docker's parameter `volume` mounts: paths, and names of block volumes. */
const mounted = ({ parameters }: Wishes) => valuesOf("volume", parameters).map((value) => value.split(":")[0] ?? "");

/** Block volumes, the snapshots that they are made of, and paths from the shared volume's root. */
function volumesOf(wishes: Wishes): string[] {
  const { hostPaths = [], uris = [], blockVolumes = [] } = wishes;
  const paths = [...hostPaths, ...mounted(wishes), ...uris.map(pathOf)].filter((path) => path.startsWith("/"));
  const names = [
    ...mounted(wishes).filter((source) => !source.startsWith("/") && isTasksPath(source)),
    ...blockVolumes.flatMap(({ name, options }) => [
      name,
      ...options.filter(({ key }) => /snapshot/i.test(key)).map(({ value }) => value),
    ]),
  ];
  return [
    ...paths.filter(isTasksPath).map((path) => posix.relative(sharedVolume.mountPoint, path)),
    // As the volume driver reads them.
    ...names.map((name) => name.toLowerCase()),
  ];
}

/**
 * What a definition may not have, a sentence each; nothing for one that is not confined.
 * @param name an app's or pod's id, a job's name
 */
export function beyondConfinement(name: string, wishes: Wishes, confinement: Confinement | undefined): string[] {
  if (!confinement || !isConfined(name, confinement)) return [];
  const owner = ownerOf(name);
  return [
    ...ofTheSlave(wishes).map((what) => `${what} is only for what drover:unconfined lists`),
    ...(wishes.imageVariables ?? [])
      .filter(steersRoot)
      .map(
        (variable) =>
          `the variable ${variable} would reach programs that are root on the slave: set it in the command, in the image, or by the Docker parameter env`,
      ),
    ...volumesOf(wishes)
      .filter((volume) => !mayUse(name, volume, confinement.volume_users))
      .map(
        (volume) =>
          `the volume or shared folder ${volume} is not named after ${name}: call it ${owner} or ${owner}_<more>, or list ${owner} in drover:volumeUsers.${ownerOf(volume)}`,
      ),
  ];
}

/** What would give a task its slave. */
function ofTheSlave(wishes: Wishes): string[] {
  const { hostPaths = [], drivers = [], networks = [], uris = [], parameters = [] } = wishes;
  const paths = [...hostPaths, ...mounted(wishes)];
  const outside = `which is not below ${sharedVolume.mountPoint},`;
  return [
    ...(wishes.privileged ? ["a privileged container"] : []),
    ...(wishes.plainInPod ? ["a container without an image"] : []),
    ...(wishes.executor ? ["an executor of its own"] : []),
    ...parameters
      .filter(({ key, value }) => !allowedParameters.has(key) && `${key}=${value}` !== "security-opt=no-new-privileges")
      .map(({ key }) => `the Docker parameter ${key}`),
    ...paths.filter((path) => !isTasksPath(path)).map((path) => `the host path ${path}, ${outside}`),
    ...uris.filter((uri) => !isFetchable(uri)).map((uri) => `the file ${uri}, ${outside}`),
    // Docker's local driver mounts any directory that its options name.
    ...[...drivers, ...valuesOf("volume-driver", parameters)]
      .filter((driver) => !blockDrivers.includes(driver))
      .map((driver) => `the volume driver ${driver}`),
    ...networks.filter((name) => name.includes(":")).map((name) => `the network ${name}`),
  ];
}
