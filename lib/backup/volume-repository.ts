import { createHash } from "node:crypto";
import { isAbsolute } from "node:path";
import { explainFullDisk } from "./destination";
import { folderStorage } from "./gateway/folder-storage";
import { configFile, type Storage } from "./gateway/gateway";
import { objectStorage } from "./gateway/object-storage";
import { sftpStorage } from "./gateway/sftp-storage";
import { displayLocation, Restic, type ResticOptions } from "./restic";
import { NeedsTar, type ResticJob, runOnSlave } from "./slave-restic";

function storageOpener(location: string): ((options: ResticOptions) => Promise<Storage>) | undefined {
  if (isAbsolute(location)) return async (options) => folderStorage(options);
  if (location.startsWith("sftp:")) return sftpStorage;
  return /^(s3|azure):/.test(location) ? objectStorage : undefined;
}

/**
 * The restic repository with the files of one environment's volumes. Slaves write it, so it has a key of its own: every
 * password of a restic repository opens all of it, and the main one holds the secrets and the Pulumi state.
 */
export class VolumeRepository {
  readonly restic: Restic;
  private isReady: Promise<void> | undefined;

  /**
   * @param masterKey of the main repository. Unlike its password, this never changes and cannot be guessed from a hash
   */
  constructor(main: ResticOptions, masterKey: string, environment: string) {
    const base = /^sftp:[^:]+:$/.test(main.location) ? `${main.location}.` : main.location.replace(/\/+$/, "");
    this.restic = new Restic({
      ...main,
      location: `${base}/volumes/${environment}`,
      password: createHash("sha256").update(`${masterKey}${environment}`).digest("hex"),
    });
  }

  /**
   * Runs restic on a slave. A backup creates the repository if it is missing.
   * @param onReady called when the repository exists
   * @throws NeedsTar
   */
  async runOnSlave(job: ResticJob, onReady?: () => void): Promise<void> {
    const { location, password } = this.restic.options;
    const open = storageOpener(location);
    if (!open) throw new NeedsTar("only folder, SFTP, S3 and Azure repositories are incremental");
    const storage = await open(this.restic.options).catch(({ message }: Error) => {
      throw new NeedsTar(message);
    });
    try {
      if (job.purpose === "backup") {
        this.isReady ??= this.prepare(storage);
        await this.isReady;
      }
      // restic knows more ways to log in to an object store than rclone is told about.
      if ((await storage.size(configFile)) === undefined) throw new NeedsTar("rclone cannot open the repository");
      onReady?.();
      await runOnSlave(storage, password, job);
    } catch (error) {
      throw explainFullDisk(error as Error, displayLocation(location));
    } finally {
      storage.close();
    }
  }

  /** Starting restic takes most of a second, so the usual case is recognized without it. */
  private async prepare(storage: Storage): Promise<void> {
    const isFree = (await storage.size(configFile)) !== undefined && (await storage.list("locks")).length === 0;
    if (!isFree) await this.restic.openOrCreate();
  }
}
