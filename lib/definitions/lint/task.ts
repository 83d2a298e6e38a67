// The checks that apps, the containers of pods and jobs have in common.

import { type Note, noBreakSpace, noteIf, type Path } from "../problem";
import { databaseNotes, type Mount } from "./databases";

/** A string of a definition, and where it is. */
export interface Text {
  path: Path;
  text: string;
}

/** What one task runs, with the paths of the fields in its definition. */
export interface Task {
  image?: Text;
  /** What a shell runs. */
  script?: Text;
  /** What is passed to the program as it is. */
  args: Text[];
  /** The path ends at the variable. */
  variables: (Text & { name: string })[];
  mounts: Mount[];
  downloads: (Text & { destination?: string })[];
  parameters: { path: Path; key: string; value: string }[];
  memory: { path: Path; mb: number | undefined };
}

/** Pairs each item of a list with its path. */
export function listed<T>(list: readonly T[] | undefined, ...path: Path): [item: T, path: Path][] {
  return (list ?? []).map((item, index) => [item, [...path, index]]);
}

/** The entries of an `env` map. A reference to a secret has no text. */
export function variablesIn(variables: Record<string, unknown> | undefined, ...path: Path): Task["variables"] {
  return Object.entries(variables ?? {}).map(([name, value]) => {
    return { name, path: [...path, name], text: typeof value === "string" ? value : "" };
  });
}

export function unusedSecrets(secrets: object | undefined, ...variables: (object | undefined)[]): Note[] {
  const used = new Set(variables.flatMap((each) => Object.values(each ?? {})).map((value) => value.secret));
  return Object.keys(secrets ?? {}).flatMap((name) =>
    noteIf(!used.has(name), ["secrets", name], `is not used. Give a variable the value {"secret": "${name}"}`),
  );
}

/** No program starts with this little, so the author probably meant GB. */
const tooLittleMb = 4;

export function lintTask(task: Task): Note[] {
  const { image, script, args, variables, mounts, downloads, parameters, memory } = task;
  const { mb = Number.POSITIVE_INFINITY } = memory;
  const texts = [script ?? [], args, variables].flat();
  return [
    ...(image ? imageNotes(image) : []),
    ...(script ? scriptNotes(script) : []),
    ...variables.flatMap(({ name, path }) =>
      noteIf(/[\s=]/.test(name), path, "a variable's name cannot contain = or white space"),
    ),
    ...texts.flatMap(({ path, text }) => noteIf(text.includes("\0"), path, "is cut off at its NUL character")),
    ...unexpandedNotes(task),
    ...downloads.flatMap(downloadNotes),
    ...parameters.flatMap(parameterNotes),
    ...(image ? mountNotes(mounts) : []),
    ...noteIf(mb <= tooLittleMb, memory.path, `${mb} MB is too little for any program. The unit is MB`),
    ...databaseNotes(image?.text, [...mounts, ...parameters.flatMap(mountOf)], texts),
  ];
}

/** Docker's grammar, without its limits on runs of separators. The first part may be a registry. */
const imagePattern = /^([\w.:[\]-]+\/)?[a-z0-9][a-z0-9._/-]*(:\w[\w.-]{0,127})?(@\w+:[\da-f]{32,})?$/;

function imageNotes({ path, text }: Text): Note[] {
  const [first = "", ...rest] = text.split("/");
  const isValid = imagePattern.test(text) && !/\/\/|\/([:@]|$)/.test(text);
  // Without a dot or a port, the first part is a user's name.
  if (isValid && (rest.length === 0 || /[.:]/.test(first) || !/[A-Z]/.test(first))) return [];
  const fix = /[${}<>]/.test(text)
    ? "Fill in the placeholder first"
    : "Write [registry/]name[:tag], with a lower-case name and no scheme";
  return [{ path, message: `${JSON.stringify(text)} is not the name of an image. ${fix}` }];
}

function scriptNotes({ path, text }: Text): Note[] {
  return [
    ...noteIf(text.includes("\r\n"), path, "has Windows line ends, which the shell takes as part of each line"),
    ...noteIf(
      /^\s*[\u201c\u2018\u201e]/.test(text),
      path,
      "starts with a typographic quote, which is run as part of the command",
    ),
    ...noteIf(text.replace(/"[^"]*"|'[^']*'/g, "").includes("\u00a0"), path, `has ${noBreakSpace}`),
  ];
}

/** Finds the variables that Marathon and Mesos set, in places where no shell replaces them. */
function unexpandedNotes({ script, args, variables, parameters }: Task): Note[] {
  const words = [script ?? [], args].flat().map(({ text }) => text);
  if (words.some((word) => /\b(eval|envsubst)\b/.test(word))) return [];
  const hasShell = words.some((word) => /^-\w*c$/.test(word)) && words.length > 1;
  const values = parameters.map(({ path, value }) => ({ path, text: value }));
  return [...(hasShell ? [] : args), ...variables, ...values].flatMap(({ path, text }) => {
    const [, name] = /\$\{?(PORT(?:\d*|S|_\w+)|HOST|(?:MESOS|MARATHON|CHRONOS|ENDPOINT)_\w+)\b/.exec(text) ?? [];
    return noteIf(name, path, `$${name} is passed on as text. Only a shell command replaces variables`);
  });
}

function downloadNotes({ path, text: uri, destination }: Task["downloads"][number]): Note[] {
  const source = uri.replace(/[?#].*/s, "");
  const file = destination || source.slice(source.lastIndexOf("/") + 1);
  const login = "Set the login in drover:registryLogins instead";
  const isLocal = uri.startsWith("/") || uri.startsWith("file:///");
  const isStrayLogin = source.endsWith("/.docker/config.json") && file !== ".docker/config.json";
  const hasName = file !== "" && !file.startsWith("/") && !file.split("/").includes("..");
  return [
    ...noteIf(
      !isLocal && !/^(https?|ftps?):\/\//i.test(uri),
      path,
      "cannot be fetched. Use an HTTP or FTP URL, or an absolute path that every slave has",
    ),
    ...noteIf(!hasName, path, "needs a file name, or a destination that is a relative path inside the sandbox"),
    ...noteIf(file === ".dockercfg", path, `Docker no longer reads .dockercfg. ${login}`),
    ...noteIf(isStrayLogin, path, `Docker does not read a login that is saved as ${file}. ${login}`),
  ];
}

/** The options of `docker create`, with their hidden aliases. */
const dockerOptions = new Set(
  `add-host annotation attach blkio-weight blkio-weight-device cap-add cap-drop cgroup-parent cgroupns cidfile cpu-period
  cpu-quota cpu-rt-period cpu-rt-runtime cpu-shares cpus cpuset-cpus cpuset-mems device device-cgroup-rule
  device-read-bps device-read-iops device-write-bps device-write-iops disable-content-trust dns dns-opt dns-option
  dns-search domainname entrypoint env env-file expose gpus group-add health-cmd health-interval health-retries
  health-start-interval health-start-period health-timeout hostname init interactive ip ip6 ipc isolation kernel-memory
  label label-file link link-local-ip log-driver log-opt mac-address memory memory-reservation memory-swap
  memory-swappiness mount name net net-alias network network-alias no-healthcheck oom-kill-disable oom-score-adj pid
  pids-limit platform privileged publish publish-all pull quiet read-only restart rm runtime security-opt shm-size
  stop-signal stop-timeout storage-opt sysctl tmpfs tty ulimit user userns uts volume volume-driver volumes-from
  workdir`.split(/\s+/),
);

function parameterNotes({ path, key, value }: Task["parameters"][number]): Note[] {
  const bare = key.replace(/^-+/, "");
  const fix = dockerOptions.has(bare) ? `Write ${bare}` : "Use an option's long name, without the dashes";
  return [
    ...noteIf(!dockerOptions.has(key), path, `${key} is not an option of \`docker create\`. ${fix}`),
    ...noteIf(key === "name", path, "is ignored, because Mesos finds containers by their names"),
    ...noteIf(
      key === "restart" && value !== "no",
      path,
      "lets Docker restart a container that Mesos no longer tracks. Remove it",
    ),
  ];
}

function mountOf({ path, key, value }: Task["parameters"][number]): Mount[] {
  const [source = "", target, mode = ""] = value.split(":");
  return key === "volume" && target ? [{ path, source, target, isWritable: !mode.split(",").includes("ro") }] : [];
}

function mountNotes(mounts: readonly Mount[]): Note[] {
  const targets = new Set<string>();
  return mounts.flatMap(({ path, source = "", target }) => {
    const isRepeated = targets.has(target);
    targets.add(target);
    return [
      ...noteIf(isRepeated, path, `another volume is already mounted at ${target}`),
      ...noteIf((source + target).includes(":"), path, "cannot be mounted, because a path contains a colon"),
      ...noteIf(/^[~$]/.test(source), path, `${source} is not expanded. Write the absolute path on the slave`),
      ...noteIf(/^[^/]/.test(source) && source.split("/").includes(".."), path, `${source} is outside the sandbox`),
    ];
  });
}
