import { type Resource, record, records, text, unknown } from "../resource";

/** A file that user data or a configuration puts on a machine. */
export interface MachineFile {
  path: string;
  content: string;
  /** Octal. */
  permissions?: string;
}

/** The files and unit files of a machine's or a scale set's configuration. */
export interface Configuration {
  files: readonly MachineFile[];
  /** False in a preview that does not know all parts yet. */
  isComplete: boolean;
}

/** Undefined if the resource is not a configuration. */
export function configurationOf({ type, inputs }: Resource): Configuration | undefined {
  if (!["drover:index:MachineConfig", "drover:index:PoolConfig"].includes(type)) return undefined;
  const files = records(inputs.parts).flatMap((part) => [
    ...records(part.files),
    ...Object.entries(record(part.units)).map(([name, content]) => ({ path: `/etc/systemd/system/${name}`, content })),
  ]);
  return {
    files: files.flatMap((file: Readonly<Record<string, unknown>>) => {
      const [path, content] = [text(file.path), text(file.content)];
      return path === undefined || content === undefined ? [] : { path, content, permissions: text(file.permissions) };
    }),
    isComplete: !hasUnknown(inputs.parts),
  };
}

function hasUnknown(value: unknown): boolean {
  return value === unknown || (typeof value === "object" && value !== null && Object.values(value).some(hasUnknown));
}

/** Splits a line of a unit file into words, with systemd's quoting. */
function words(line: string): string[] {
  return (line.match(/"(?:\\.|[^"\\])*"|\S+/g) ?? []).map((word) =>
    word.startsWith('"') ? word.slice(1, -1).replace(/\\(.)/g, "$1") : word,
  );
}

/** A container that a machine's systemd starts with `docker run`. */
export interface UnitContainer {
  name: string;
  image: string;
  /** "--memory" -> ["256m"]: the values of every option. */
  options: ReadonlyMap<string, readonly string[]>;
}

/** Options of `docker run` that take no value. */
const flags = new Set(["--rm", "-d", "--detach", "-i", "-t", "-it", "--init", "--read-only", "--privileged"]);

function unitContainer(line: string): UnitContainer | undefined {
  const [command = "", run, ...rest] = words(line);
  if (!/(^|\/)docker$/.test(command) || run !== "run") return undefined;
  const options = new Map<string, string[]>();
  let at = 0;
  for (; rest[at]?.startsWith("-"); at++) {
    const [option = "", ...value] = (rest[at] ?? "").split("=");
    const given = value.length > 0 || flags.has(option) ? value.join("=") : (rest[++at] ?? "");
    options.set(option, [...(options.get(option) ?? []), given]);
  }
  return { name: options.get("--name")?.[0] ?? "", image: rest[at] ?? "", options };
}

/** The containers that the units among the files start. */
export function unitContainers(files: readonly MachineFile[]): UnitContainer[] {
  return files
    .filter(({ path }) => path.endsWith(".service"))
    .flatMap(({ content }) => content.split("\n"))
    .flatMap((line) => /^ExecStart=[-@:+!]*(.*)$/.exec(line)?.[1] ?? [])
    .flatMap((line) => unitContainer(line) ?? []);
}

/** The Docker daemon's configuration, if it is among the files. */
export function daemonConfig(files: readonly MachineFile[]): Readonly<Record<string, unknown>> | undefined {
  const file = files.find(({ path }) => path === "/etc/docker/daemon.json");
  if (!file) return undefined;
  try {
    return record(JSON.parse(file.content));
  } catch {
    return {};
  }
}
