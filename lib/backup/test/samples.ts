import { Readable } from "node:stream";
import { newBackupId } from "../backup-id";
import { backupFormat, type Contents, type Manifest } from "../contents";
import type { BackupLabel, Destination } from "../destination";

export function sampleLabel(label: Partial<BackupLabel> = {}): BackupLabel {
  return { id: newBackupId(new Date()), environment: "shop", cluster: "c1", scheduled: true, ...label };
}

/** Writes a backup whose shared volume's archive is `data`. */
export async function writeSample(
  destination: Destination,
  data: Buffer,
  label = sampleLabel(),
  more: Partial<Manifest> = {},
): Promise<Contents & { addedBytes: number }> {
  await destination.prepare();
  const { file, addedBytes } = await destination.write(label, "shared-volume", Readable.from([data]));
  const { id, environment, cluster } = label;
  const createdAt = new Date().toISOString();
  const contents: Contents = {
    manifest: {
      format: backupFormat,
      ...{ id, environment, cluster, createdAt },
      sharedVolume: { file, bytes: data.length },
      blockVolumes: [],
      notSaved: [],
      ...more,
    },
    definitions: { marathon: { id: "/", apps: [{ id: "/web" }] }, jobs: [], secretsKey: "the secrets key" },
    state: { savedAt: createdAt, environmentFile: "config: {}", deployment: "{}", passphrase: "p", knownHosts: "" },
  };
  await destination.commit(label, contents);
  return { ...contents, addedBytes };
}

/** Yields `data` and then fails, like a connection that breaks. */
export function breakingStream(data: Buffer): Readable {
  return Readable.from(
    (async function* () {
      yield data;
      throw new Error("the connection broke");
    })(),
  );
}
