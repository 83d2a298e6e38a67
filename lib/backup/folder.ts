import { createHash } from "node:crypto";
import { createReadStream, createWriteStream, existsSync, readdirSync, statSync } from "node:fs";
import { mkdir, readFile, rename, rm, rmdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { pipeline as connect, type Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { constants, createGunzip, createGzip } from "node:zlib";
import * as z from "zod";
import { assertKnownFormat, type Backup, type Contents, type Manifest, parseContents } from "./contents";
import { type BackupLabel, type Destination, explainFullDisk } from "./destination";

const manifestFile = "manifest.json";
const definitionsFile = "definitions.json";
const stateFile = "state.json";
const legacyVolumeFile = "shared-volume.tar.gz";

/** The fields that the manifests of all formats have. */
const checksumsSchema = z.object({
  format: z.int().min(1),
  environment: z.string(),
  createdAt: z.string(),
  files: z.record(z.string().regex(/^\w[\w.-]*$/), z.object({ bytes: z.number(), sha256: z.string() })),
});

type Checksum = { bytes: number; sha256: string };

async function checksumOf(file: string): Promise<Checksum> {
  const hash = createHash("sha256");
  for await (const chunk of createReadStream(file)) hash.update(chunk as Buffer);
  return { bytes: statSync(file).size, sha256: hash.digest("hex") };
}

/** @throws Error when a backup would mix with other files. The root of a mounted disk counts as empty. */
export function assertEmptyFolder(folder: string): void {
  if (!existsSync(folder)) return;
  if (!statSync(folder).isDirectory()) throw new Error(`${folder} is not a folder`);
  if (readdirSync(folder).some((name) => name !== "lost+found")) {
    throw new Error(`${folder} is not empty: name a folder that is empty or does not exist yet`);
  }
}

/** One unencrypted backup in a folder of its own. */
export class FolderDestination implements Destination {
  readonly encrypted = false;
  private readonly written: string[] = [];
  private firstCreated: string | undefined;

  constructor(private readonly folder: string) {}

  async prepare(): Promise<void> {
    assertEmptyFolder(this.folder);
    this.firstCreated = await mkdir(this.folder, { recursive: true, mode: 0o700 });
  }

  async write(_label: BackupLabel, name: string, tar: Readable): Promise<{ file: string; addedBytes: number }> {
    const file = `${name}.tar.gz`;
    const path = this.claim(file);
    const gzip = createGzip({ level: constants.Z_BEST_SPEED, chunkSize: 256 * 1024 });
    await pipeline(tar, gzip, createWriteStream(path, { mode: 0o600, flush: true })).catch(this.rethrow);
    return { file, addedBytes: statSync(path).size };
  }

  async commit(_label: BackupLabel, { manifest, definitions, state }: Contents): Promise<void> {
    await this.writeJson(definitionsFile, definitions);
    if (state) await this.writeJson(stateFile, state);
    const files: Record<string, Checksum> = {};
    for (const name of this.written) files[name] = await checksumOf(join(this.folder, name));
    await this.writeJson(`${manifestFile}.tmp`, { ...manifest, files });
    await rename(join(this.folder, `${manifestFile}.tmp`), join(this.folder, manifestFile));
  }

  async discard(): Promise<void> {
    for (const name of this.written) await rm(join(this.folder, name), { force: true });
    const { firstCreated } = this;
    for (let folder = this.folder; firstCreated && folder.startsWith(firstCreated); folder = dirname(folder)) {
      await rmdir(folder);
    }
  }

  private claim(name: string): string {
    this.written.push(name);
    return join(this.folder, name);
  }

  private async writeJson(name: string, value: object): Promise<void> {
    const text = `${JSON.stringify(value, null, 2)}\n`;
    await writeFile(this.claim(name), text, { mode: 0o600, flush: true }).catch(this.rethrow);
  }

  private readonly rethrow = (error: Error): never => {
    throw explainFullDisk(error, this.folder);
  };
}

async function readJson(file: string): Promise<unknown> {
  const text = await readFile(file, "utf8");
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new Error(`${file} is damaged: ${(error as Error).message}`);
  }
}

async function verifyChecksums(folder: string, files: Record<string, Checksum>): Promise<void> {
  for (const [name, expected] of Object.entries(files)) {
    const path = join(folder, name);
    const found = existsSync(path) ? await checksumOf(path) : undefined;
    if (found?.sha256 === expected.sha256) continue;
    const problem = found ? `has ${found.bytes} bytes and the wrong checksum` : "is missing";
    throw new Error(`${folder} is damaged: ${name} ${problem}. Nothing was changed.`);
  }
}

function legacyManifest({ environment, createdAt, files }: z.infer<typeof checksumsSchema>): Manifest {
  const volume = files[legacyVolumeFile];
  return {
    format: 1,
    id: createdAt,
    environment,
    cluster: "",
    createdAt,
    ...(volume && { sharedVolume: { file: legacyVolumeFile, bytes: volume.bytes } }),
    blockVolumes: [],
    notSaved: [
      { what: "block volumes, persistent volumes and the Pulumi state", why: "format 1 did not include them" },
    ],
  };
}

/** Opens an unencrypted backup of any format, and checks all its files. */
export async function openFolder(folder: string): Promise<Backup> {
  const file = join(folder, manifestFile);
  if (!existsSync(folder)) throw new Error(`there is no folder ${folder}`);
  if (!existsSync(file)) {
    throw new Error(`${folder} is not a complete backup: it has no ${manifestFile}, which is written last`);
  }
  const manifest = await readJson(file);
  assertKnownFormat(manifest, folder);
  const parsed = checksumsSchema.safeParse(manifest);
  if (!parsed.success) throw new Error(`${file} is damaged: ${z.prettifyError(parsed.error)}`);
  const { format, files } = parsed.data;
  await verifyChecksums(folder, files);
  const archives = {
    encrypted: false,
    read: (archive: { file: string }): Readable =>
      // The pipeline destroys its last stream with any error.
      connect(createReadStream(join(folder, archive.file)), createGunzip({ chunkSize: 256 * 1024 }), () => {}),
    // Opening has checked every file.
    verify: () => Promise.resolve(),
  };
  if (format === 1) return { ...archives, manifest: legacyManifest(parsed.data), legacyFolder: folder };
  const part = (name: string) => (name in files ? readJson(join(folder, name)) : undefined);
  const raw = { manifest, definitions: await part(definitionsFile), state: await part(stateFile) };
  return { ...archives, ...parseContents(raw, folder) };
}
