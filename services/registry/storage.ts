import { readdir, readFile, rename, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";

export interface Manifest {
  digest: string;
  pushedMs: number;
  /** The manifests that a multi-platform index lists. */
  children: readonly string[];
}

export interface Tag {
  name: string;
  digest: string;
  pushedMs: number;
}

export interface Repository {
  name: string;
  manifests: readonly Manifest[];
  tags: readonly Tag[];
}

/** When a clean-up first found each `repository@digest` and `repository:tag` unused, in epoch milliseconds. */
export type UnusedSince = Record<string, number>;

/** Other errors must stop the clean-up: an unreadable tag would otherwise look like a missing one. */
function unlessMissing<T>(reading: Promise<T>): Promise<T | undefined> {
  return reading.catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return undefined;
    throw error;
  });
}

const list = async (folder: string) => (await unlessMissing(readdir(folder))) ?? [];
const remove = (path: string) => rm(path, { recursive: true, force: true });

/** `sha256/<hex>` for `sha256:<hex>`. */
const digestPath = (digest: string) => digest.replace(":", "/");

async function digestsIn(folder: string): Promise<string[]> {
  return (await list(join(folder, "sha256"))).map((hex) => `sha256:${hex}`);
}

/** The files of docker-registry's `filesystem` driver. Its API cannot list untagged manifests. */
export class Storage {
  private readonly repositoriesFolder: string;
  private readonly stateFile: string;

  constructor(private readonly root: string) {
    this.repositoriesFolder = join(root, "docker/registry/v2/repositories");
    this.stateFile = join(root, "unused-since.json");
  }

  async repositoryNames(parent = ""): Promise<string[]> {
    const entries = await list(join(this.repositoriesFolder, parent));
    const names = entries.some((entry) => entry.startsWith("_")) ? [parent] : [];
    for (const entry of entries.filter((each) => !each.startsWith("_"))) {
      names.push(...(await this.repositoryNames(join(parent, entry))));
    }
    return names;
  }

  async read(name: string, signal: AbortSignal): Promise<Repository> {
    const folder = this.manifestsFolder(name);
    const manifests: Manifest[] = [];
    for (const digest of await digestsIn(join(folder, "revisions"))) {
      signal.throwIfAborted();
      const link = await unlessMissing(stat(join(folder, "revisions", digestPath(digest), "link")));
      if (link) manifests.push({ digest, pushedMs: link.mtimeMs, children: await this.childrenOf(digest) });
    }
    const tags: Tag[] = [];
    for (const tag of await list(join(folder, "tags"))) {
      signal.throwIfAborted();
      const link = join(folder, "tags", tag, "current/link");
      const digest = await unlessMissing(readFile(link, "utf8"));
      if (digest) tags.push({ name: tag, digest, pushedMs: (await stat(link)).mtimeMs });
    }
    return { name, manifests, tags };
  }

  removeTag(repository: string, tag: string): Promise<void> {
    return remove(join(this.manifestsFolder(repository), "tags", tag));
  }

  removeManifest(repository: string, digest: string): Promise<void> {
    return remove(join(this.manifestsFolder(repository), "revisions", digestPath(digest)));
  }

  /** Removes the links to deleted blobs from a repository's layers and its tags' histories. The collector leaves them. */
  async removeDanglingLinks(repository: string, signal: AbortSignal): Promise<void> {
    const tags = join(this.manifestsFolder(repository), "tags");
    const histories = (await list(tags)).map((tag) => join(tags, tag, "index"));
    for (const folder of [join(this.repositoriesFolder, repository, "_layers"), ...histories]) {
      for (const digest of await digestsIn(folder)) {
        signal.throwIfAborted();
        if (!(await unlessMissing(stat(this.blobFile(digest))))) await remove(join(folder, digestPath(digest)));
      }
    }
  }

  /** A missing or damaged file restarts every image's retention period. */
  async readUnusedSince(): Promise<UnusedSince> {
    try {
      return { ...JSON.parse(await readFile(this.stateFile, "utf8")) };
    } catch {
      return {};
    }
  }

  async writeUnusedSince(times: UnusedSince): Promise<void> {
    await writeFile(`${this.stateFile}.new`, JSON.stringify(times));
    await rename(`${this.stateFile}.new`, this.stateFile);
  }

  private async childrenOf(digest: string): Promise<string[]> {
    const content = (await unlessMissing(readFile(this.blobFile(digest), "utf8"))) ?? "{}";
    const { manifests } = JSON.parse(content) as { manifests?: { digest: string }[] | null };
    return (manifests ?? []).map((child) => child.digest);
  }

  private manifestsFolder(repository: string): string {
    return join(this.repositoriesFolder, repository, "_manifests");
  }

  private blobFile(digest: string): string {
    const hex = digest.slice("sha256:".length);
    return join(this.root, "docker/registry/v2/blobs/sha256", hex.slice(0, 2), hex, "data");
  }
}
