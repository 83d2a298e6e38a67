import type { Contents } from "./contents";
import { countDefinitions } from "./definitions";
import { formatBytes } from "./format-bytes";
import { describePersistent } from "./persistent-volumes";
import type { BackupResult } from "./take-backup";

/** Lists what a backup has and lacks, one item a line. */
export function describeContents({ manifest, definitions, state }: Contents): string[] {
  const counts = Object.entries(countDefinitions(definitions))
    .map(([plural, count]) => `${count} ${count === 1 ? plural.slice(0, -1) : plural}`)
    .join(", ");
  const { blockVolumes, persistentVolumes = [], sharedVolume, notSaved } = manifest;
  const saved = [
    `${counts}${definitions.secretsKey ? ", and their secrets" : ""}`,
    ...blockVolumes.map(({ name, bytes }) => `block volume ${name} (${formatBytes(bytes)})`),
    ...persistentVolumes.map(
      (volume) =>
        `${describePersistent(volume)} (${formatBytes(volume.bytes)}${volume.changing ? "; files changed while they were read" : ""})`,
    ),
    ...(sharedVolume ? [`the shared volume, with any pushed images (${formatBytes(sharedVolume.bytes)})`] : []),
    ...(state ? [`the Pulumi state and the environment file, as of ${state.savedAt}`] : []),
    ...(state?.project ? [`${state.project.files.length} files of the project`] : []),
    ...(state?.passphrase ? ["the state's passphrase, which also opens the project's other environments"] : []),
  ];
  const omitted = (state?.project?.omitted ?? []).map(({ path, why }) => ({ what: path, why }));
  const missing = [
    ...[...notSaved, ...omitted].map(({ what, why }) => `${what}: ${why}`),
    "logs, task sandboxes and the audit log",
  ];
  const indent = (line: string) => `  ${line}`;
  return ["Saved:", ...saved.map(indent), "Not saved:", ...missing.map(indent)];
}

/** The report of a finished backup. */
export function describeResult(result: BackupResult, location: string): string[] {
  const { manifest, encrypted, addedBytes } = result;
  return [
    ...describeContents(result),
    `Backup ${manifest.id} of ${manifest.environment} is in ${location} (${formatBytes(addedBytes)} of new volume data).`,
    ...(encrypted
      ? []
      : [
          "It is unencrypted, and holds the apps' secrets and the keys to the cluster. Keep it private, or use --encrypt.",
        ]),
  ];
}
