import { posix } from "node:path";
import { booleanFlag, type FlagValues } from "../flags";
import { sharedVolume } from "../shared-volume";
import { blockDrivers } from "./docker-volumes";

const listFlag = { parse: (text: string) => text.split(",").filter(Boolean), initial: "" };

/**
 * Drover-specific Marathon and Chronos flags: only definitions listed as unconfined may request host access.
 * The schedulers reject the others, so that the user gets an error instead of a crash loop.
 */
export const confinementFlags = {
  confine_tasks: booleanFlag(false),
  unconfined: listFlag,
  volume_users: listFlag,
};

export type Confinement = FlagValues<typeof confinementFlags>;

/** The user that a confined task without a container always runs as. */
export const unprivilegedUser = "nobody";

/** @param name an app's or pod's id, a job's name */
export function isConfined(name: string, confinement: Confinement | undefined): boolean {
  return confinement?.confine_tasks === true && !confinement.unconfined.includes(name);
}

type KeyValues = readonly { key: string; value: string }[];

/** The host access that a definition requests. */
export interface HostAccess {
  hostPaths?: readonly string[];
  blockVolumes?: readonly { name: string; options: KeyValues }[];
  /** The drivers of its Docker volumes. */
  drivers?: readonly string[];
  /** Names of Docker networks. */
  networks?: readonly string[];
  uris?: readonly string[];
  parameters?: KeyValues;
  /** Names of plain and secret variables of tasks with an image. Those of other tasks never reach a root process. */
  imageVariables?: readonly string[];
  privileged?: boolean;
  executor?: string;
  /** A pod has a container without an image. Only root can run that, because root owns a pod's sandbox. */
  plainInPod?: boolean;
}

/** `docker create` options that grant no host access, plus the volume options, whose values are checked. */
const allowedParameters = new Set(
  `add-host cap-drop dns dns-option dns-search entrypoint env hostname init interactive label log-opt memory-swap
  pids-limit read-only shm-size stop-signal tmpfs tty ulimit user volume volume-driver workdir`.split(/\s+/),
);

/** Whether a path is in the sandbox or strictly below the shared volume's root. */
function isAllowedPath(path: string): boolean {
  if (path.split("/").includes("..")) return false;
  return !path.startsWith("/") || posix.resolve(path).startsWith(`${sharedVolume.mountPoint}/`);
}

const pathOf = (uri: string) => uri.replace(/^file:\/\//, "");

/** The Mesos fetcher runs as root on the slave. */
function isFetchable(uri: string): boolean {
  const path = pathOf(uri);
  return /^(http|ftp)s?:\/\//.test(uri) || (path.startsWith("/") && isAllowedPath(path));
}

const valuesOf = (name: string, parameters: KeyValues = []) =>
  parameters.filter(({ key }) => key === name).map(({ value }) => value);

/** The sources of the Docker parameter `volume`: paths and block volume names. */
const mounted = ({ parameters }: HostAccess) =>
  valuesOf("volume", parameters).map((value) => value.split(":")[0] ?? "");

/** The block volumes, their source snapshots, and paths relative to the shared volume's root. */
function volumesOf(request: HostAccess): string[] {
  const { hostPaths = [], uris = [], blockVolumes = [] } = request;
  const paths = [...hostPaths, ...mounted(request), ...uris.map(pathOf)].filter((path) => path.startsWith("/"));
  const names = [
    ...mounted(request).filter((source) => !source.startsWith("/") && isAllowedPath(source)),
    ...blockVolumes.flatMap(({ name, options }) => [
      name,
      ...options.filter(({ key }) => /snapshot/i.test(key)).map(({ value }) => value),
    ]),
  ];
  return [
    ...paths.filter(isAllowedPath).map((path) => posix.relative(sharedVolume.mountPoint, path)),
    // The volume driver ignores case.
    ...names.map((name) => name.toLowerCase()),
  ];
}

/**
 * One message for each confinement rule that a definition violates; empty if it is unconfined.
 * @param name an app's or pod's id, or a job's name
 */
export function confinementViolations(
  name: string,
  request: HostAccess,
  confinement: Confinement | undefined,
): string[] {
  if (!confinement || !isConfined(name, confinement)) return [];
  const owner = ownerOf(name);
  return [
    ...hostAccessIn(request).map((what) => `${what} requires an entry in drover:unconfined`),
    ...(request.imageVariables ?? [])
      .filter(affectsRoot)
      .map(
        (variable) =>
          `the variable ${variable} would be passed to root processes on the slave: set it in the command, in the image, or with the Docker parameter env`,
      ),
    ...volumesOf(request)
      .filter((volume) => !mayUse(name, volume, confinement.volume_users))
      .map(
        (volume) =>
          `the volume or shared folder ${volume} is not named after ${name}: name it ${owner} or ${owner}_<suffix>, or list ${owner} in drover:volumeUsers.${ownerOf(volume)}`,
      ),
  ];
}

/** The requests that would give a task control of its slave. */
function hostAccessIn(request: HostAccess): string[] {
  const { hostPaths = [], drivers = [], networks = [], uris = [], parameters = [] } = request;
  const paths = [...hostPaths, ...mounted(request)];
  const outside = `which is outside ${sharedVolume.mountPoint},`;
  return [
    ...(request.privileged ? ["a privileged container"] : []),
    ...(request.plainInPod ? ["a container without an image"] : []),
    ...(request.executor ? ["a custom executor"] : []),
    ...parameters
      .filter(({ key, value }) => !allowedParameters.has(key) && `${key}=${value}` !== "security-opt=no-new-privileges")
      .map(({ key }) => `the Docker parameter ${key}`),
    ...paths.filter((path) => !isAllowedPath(path)).map((path) => `the host path ${path}, ${outside}`),
    ...uris.filter((uri) => !isFetchable(uri)).map((uri) => `the file ${uri}, ${outside}`),
    // Docker's local driver mounts any directory that its options name.
    ...[...drivers, ...valuesOf("volume-driver", parameters)]
      .filter((driver) => !blockDrivers.includes(driver))
      .map((driver) => `the volume driver ${driver}`),
    ...networks.filter((name) => name.includes(":")).map((name) => `the network ${name}`),
  ];
}

const names = [
  // The loader and glibc: libraries to load, files to read or write.
  ...["LD_\\w*", "GLIBC_\\w*", "GCONV_PATH", "LOCPATH", "NLSPATH", "MALLOC_TRACE", "HOSTALIASES", "RESOLV_HOST_CONF"],
  // The executor: its agent's address, and the OpenSSL modules for health checks.
  ...["MESOS_\\w*", "OPENSSL_\\w*"],
  // Which `docker` the executor runs, and its configuration, which can name other programs.
  ...["PATH", "HOME", "DOCKER_\\w*"],
];

/** Not anchored at the end: a process reads the name `PATH=/a` with the value `b` as `PATH`. */
const pattern = new RegExp(`^(${names.join("|")})\\b`);

/**
 * Whether a variable of a task with an image could affect root processes on the slave. An app's or job's executor
 * inherits all variables. A pod's executor passes those that do not fit on one line to `docker`.
 */
export function affectsRoot(variable: string): boolean {
  return pattern.test(variable);
}

/**
 * The owner of an app, job, block volume, snapshot or shared directory: its name up to the first slash or underscore.
 * Marathon ids contain no underscores, so this is unambiguous. With a hyphen, `shop-db` would also belong to `shop`.
 */
function ownerOf(name: string): string {
  return name.replace(/^\//, "").replace(/[/_].*/s, "");
}

/**
 * Whether an app or job may use a volume: both have the same owner, or the volume is shared with the app's owner.
 * @param volumeUsers entries of the form `<volume owner>:<permitted owner>`
 */
function mayUse(name: string, volume: string, volumeUsers: readonly string[]): boolean {
  const [user, owner] = [ownerOf(name), ownerOf(volume)];
  return user === owner || volumeUsers.includes(`${owner}:${user}`);
}
