import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { lstat, mkdir, mkdtemp, rename, rm } from "node:fs/promises";
import { basename, join } from "node:path";
import { createInterface } from "node:readline";
import { PassThrough, type Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import {
  type Archive,
  type Backup,
  type Manifest,
  rootOf,
  type SavedBlockVolume,
  type SavedPersistentVolume,
} from "@drover/lib/backup/contents";
import { sharedVolume } from "@drover/lib/shared-volume";

/** A saved volume, with the name that the paths of its files start with. */
export type NamedVolume = { name: string } & (
  | { kind: "shared"; archive: Archive }
  | { kind: "block"; archive: SavedBlockVolume }
  | { kind: "persistent"; archive: SavedPersistentVolume }
);

/** A file or directory in a backup. `path` is from the volume's root, and empty for the root itself. */
export type SavedPath = NamedVolume & { path: string };

export interface SavedFile {
  /** Starts with the volume's name. */
  path: string;
  type: "file" | "dir" | "other";
  bytes: number;
  /** ISO 8601. */
  modifiedAt: string;
}

export function namedVolumes({ sharedVolume: shared, blockVolumes, persistentVolumes = [] }: Manifest): NamedVolume[] {
  return [
    ...(shared ? [{ kind: "shared" as const, name: `shared-volume:${sharedVolume.name}`, archive: shared }] : []),
    ...blockVolumes.map((archive) => ({ kind: "block" as const, name: `volume:${archive.name}`, archive })),
    ...persistentVolumes.map((archive) => ({
      kind: "persistent" as const,
      name: `persistent:${archive.app}/${archive.instance}/${archive.path}`,
      archive,
    })),
  ];
}

/** Parses a path such as `volume:pgdata/postgresql.conf`. @throws Error that lists the backup's volumes */
export function findSavedPath(manifest: Manifest, given: string): SavedPath {
  const volumes = namedVolumes(manifest);
  const volume = volumes.find(({ name }) => `${given}/`.startsWith(`${name}/`));
  if (!volume) {
    const names = volumes.map(({ name }) => name).join(", ") || "none";
    throw new Error(`${given} is in no volume of backup ${manifest.id}. A path starts with one of: ${names}`);
  }
  const parts = given.slice(volume.name.length).split("/");
  if (parts.includes("..")) throw new Error(`${given} must not contain ".."`);
  return { ...volume, path: parts.filter((part) => part !== "" && part !== ".").join("/") };
}

export const displayPath = ({ name, path }: Pick<SavedPath, "name" | "path">): string =>
  path ? `${name}/${path}` : name;

/** restic's pattern for exactly one path of a volume. */
export const resticPattern = (path: string): string => `/volume/${path.replace(/[\\*?[\]]/g, "\\$&")}`;

/** tar's arguments that select a path. */
export function tarMember(archive: Archive, path: string): string[] {
  return path ? ["--no-wildcards", "--no-unquote", "--", `${rootOf(archive)}/${path}`] : [];
}

const notFound = (saved: SavedPath): Error =>
  new Error(`the backup has no ${displayPath(saved)}. List its files with: drover backups --files ${saved.name}`);

const noGnuTar = "reading files from this backup needs GNU tar. On macOS, run: brew install gnu-tar";

/** Runs the host's tar on an archive. The stream ends only if tar succeeds. */
function tarOn(backup: Backup, saved: SavedPath, options: readonly string[]): Readable {
  const args = ["--ignore-zeros", "--numeric-owner", ...options, "-f", "-", ...tarMember(saved.archive, saved.path)];
  // macOS's own tar lacks these options.
  const program = process.platform === "linux" ? "tar" : "gtar";
  const tar = spawn(program, args, { env: { ...process.env, LC_ALL: "C" } });
  const output = tar.stdout.pipe(new PassThrough(), { end: false }).once("close", () => tar.kill());
  const run = async () => {
    const fed = pipeline(backup.read(saved.archive), tar.stdin).catch((error: NodeJS.ErrnoException) => {
      // tar has exited, and reports why.
      if (!["EPIPE", "ERR_STREAM_PREMATURE_CLOSE"].includes(error.code ?? "")) throw error;
    });
    const [[code], errors] = await Promise.all([once(tar, "close"), text(tar.stderr), fed]);
    if (code === 0) return void output.end();
    throw /Not found in archive/.test(errors) ? notFound(saved) : new Error(`tar failed: ${errors.trim()}`);
  };
  run().catch((error: NodeJS.ErrnoException) => {
    const isMissing = error.code === "ENOENT" && error.path === program;
    output.destroy(isMissing ? new Error(noGnuTar) : error);
  });
  return output;
}

async function* linesOf(input: Readable): AsyncGenerator<string> {
  try {
    yield* createInterface({ input, crlfDelay: Number.POSITIVE_INFINITY });
  } finally {
    input.destroy();
  }
}

/** Reads a name that GNU tar has quoted like a C string. */
function unquoted(name: string): string {
  const controls: Record<string, string> = { a: "\x07", b: "\b", f: "\f", n: "\n", r: "\r", t: "\t", v: "\v" };
  const bytes = name.replace(/\\([0-7]{3}|.)/g, (_, code: string) =>
    code.length === 3 ? String.fromCharCode(Number.parseInt(code, 8)) : (controls[code] ?? code),
  );
  return Buffer.from(bytes, "latin1").toString();
}

async function* entriesOf(backup: Backup, saved: SavedPath): AsyncGenerator<SavedFile> {
  const { snapshot } = saved.archive;
  if (snapshot && backup.volumes) {
    const args = ["ls", "--no-lock", "--json", "--recursive", snapshot, join("/volume", saved.path)];
    for await (const line of linesOf((await backup.volumes()).restic.stream(args))) {
      const { path, type, size = 0, mtime } = JSON.parse(line) as Record<string, string>;
      if (!path || !mtime) continue;
      const known = type === "file" || type === "dir" ? type : "other";
      yield {
        path: path.slice("/volume/".length),
        type: known,
        bytes: Number(size),
        modifiedAt: new Date(mtime).toISOString(),
      };
    }
    return;
  }
  for await (const line of linesOf(tarOn(backup, saved, ["-tv", "--utc", "--full-time", "--quoting-style=c"]))) {
    const [, kind, size, day, time, name] = /^(\S)\S+ \S+ +(\S+) (\S+) (\S+) +"((?:[^"\\]|\\.)*)"/.exec(line) ?? [];
    if (name === undefined) continue;
    const type = kind === "d" ? "dir" : kind === "-" || kind === "h" ? "file" : "other";
    const path = unquoted(name).replace(/^\.\/?|\/$/g, "");
    yield { path, type, bytes: Number(size) || 0, modifiedAt: new Date(`${day}T${time}Z`).toISOString() };
  }
}

/** A path and everything below it. Memory use does not depend on their number. @throws Error when it does not exist */
export async function* listSavedFiles(backup: Backup, saved: SavedPath): AsyncGenerator<SavedFile> {
  let isFound = false;
  for await (const file of entriesOf(backup, saved)) {
    isFound = true;
    yield { ...file, path: displayPath({ name: saved.name, path: file.path }) };
  }
  if (!isFound) throw notFound(saved);
}

/**
 * Copies a file or directory into a folder of the host. It appears there complete, or not at all.
 * @returns its new path
 */
export async function copySavedPath(backup: Backup, saved: SavedPath, folder: string): Promise<string> {
  const { archive, path } = saved;
  const target = join(folder, basename(path || saved.name.replace(":", "/")));
  if (await lstat(target).catch(() => undefined)) throw new Error(`${target} already exists. Choose another folder.`);
  const created = await mkdir(folder, { recursive: true });
  const temporary = await mkdtemp(join(folder, ".drover-"));
  try {
    const root = join(temporary, "volume");
    if (archive.snapshot && backup.volumes) {
      const only = path ? [`--include=${resticPattern(path)}`] : [];
      await (await backup.volumes()).restic.run([
        "restore",
        "--no-lock",
        `--target=${temporary}`,
        ...only,
        archive.snapshot,
      ]);
    } else {
      await mkdir(root);
      await text(tarOn(backup, saved, ["-xp", "-C", root]));
    }
    if (!(await lstat(join(root, path)).catch(() => undefined))) throw notFound(saved);
    await rename(join(root, path), target);
    return target;
  } finally {
    await rm(created && !existsSync(target) ? created : temporary, { recursive: true, force: true });
  }
}
