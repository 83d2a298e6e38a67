import { randomBytes } from "node:crypto";
import * as fs from "node:fs";
import { dirname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { promisify } from "node:util";
import type { ResticOptions } from "../restic";
import { isFileName, pathOf, type RepositoryFile, type Storage } from "./gateway";

const fsync = promisify(fs.fsync);
const bufferBytes = 1024 ** 2;

/** A repository in a folder. */
export function folderStorage({ location, user }: ResticOptions): Storage {
  /** A network folder may deny root. The calls are synchronous, because the user changes for the whole process. */
  const asOwner = <T>(call: () => T): T => {
    if (!user || process.geteuid?.() !== 0) return call();
    const group = process.getegid?.() ?? 0;
    process.setegid?.(user.gid);
    process.seteuid?.(user.uid);
    try {
      return call();
    } finally {
      process.seteuid?.(0);
      process.setegid?.(group);
    }
  };
  const at = (file: RepositoryFile) => join(location, pathOf(file));
  const sizeOf = (file: RepositoryFile) => asOwner(() => fs.statSync(at(file), { throwIfNoEntry: false })?.size);
  return {
    isFlaky: false,
    async list(type) {
      const folder = join(location, type);
      const names = asOwner(() => (fs.existsSync(folder) ? fs.readdirSync(folder) : []));
      return names.filter(isFileName).flatMap((name) => {
        const size = sizeOf({ type, name });
        return size === undefined ? [] : { name, size };
      });
    },
    size: async (file) => sizeOf(file),
    async read(file, start, end) {
      const fd = asOwner(() => fs.openSync(at(file), "r"));
      return fs.createReadStream("", { fd, start, end: end - 1, highWaterMark: bufferBytes });
    },
    async write(file, data) {
      const path = at(file);
      const temporary = `${path}-tmp-${randomBytes(6).toString("hex")}`;
      const fd = asOwner(() => {
        fs.mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
        return fs.openSync(temporary, "wx", 0o400);
      });
      try {
        await pipeline(data, fs.createWriteStream("", { fd, flush: true, highWaterMark: bufferBytes }));
        asOwner(() => fs.renameSync(temporary, path));
      } catch (error) {
        asOwner(() => fs.rmSync(temporary, { force: true }));
        throw error;
      }
      const folder = asOwner(() => fs.openSync(dirname(path), "r"));
      // Some network file systems cannot sync a directory.
      await fsync(folder).catch(() => {});
      fs.closeSync(folder);
    },
    remove: async (file) => asOwner(() => fs.rmSync(at(file), { force: true })),
    close() {},
  };
}
