import { pipeline, type Readable, Transform } from "node:stream";
import { restoreBlockVolume } from "../../operations/backup/block-volumes";
import type { Backup } from "../../operations/backup/contents";
import { readClusterId, readSecretsKey } from "../../operations/backup/definitions";
import { restoreSharedVolume } from "../../operations/backup/shared-volume";
import { declaredDefinitions } from "../../operations/restore/declared";
import { zookeeperJournal } from "../../operations/restore/journal";
import { overwrittenFiles, restoreChangedFiles } from "../../operations/restore/shared-volume";
import type { RestoreTarget } from "../../operations/restore/target";
import { blockVolumeProblem, usedBlockVolumes } from "../../operations/restore/used-volumes";
import { withChronos } from "../../operations/workloads/chronos";
import { withMarathon } from "../../operations/workloads/marathon";
import { withZooKeeper } from "../../operations/zookeeper/access";
import { environmentOfSettings, mainSettings } from "../../stacks/cluster-resources";
import { clusterAccess } from "../backup/access";
import { runningOutputs } from "../cluster/outputs";
import { exportState, resourcesIn, revealSecrets, type StateResource } from "../pulumi/deployment";
import { stackEnvironment } from "../pulumi/stack";
import { say } from "../terminal/progress";

/** Connects to a running cluster for as long as `work` takes. */
export async function withTarget<T>(
  stack: string,
  backup: Backup,
  work: (target: RestoreTarget) => Promise<T>,
): Promise<T> {
  const access = clusterAccess(stack, await runningOutputs(stack));
  const { core } = access;
  const [state, secretsKey, clusterId] = await Promise.all([
    exportState(stack),
    readSecretsKey(core),
    readClusterId(core),
  ]);
  const resources = revealSecrets(resourcesIn(state)) as StateResource[];
  // The recorded settings describe what runs, even if the program overrides the file or the file was edited since.
  const settings = mainSettings(resources);
  const { chronos, sharedVolume } = settings ? environmentOfSettings(settings) : stackEnvironment(stack);
  const { manifest } = backup;
  const isOrigin = manifest.cluster === clusterId;

  const archive = manifest.sharedVolume;
  const read = archive && (() => withCopyProgress(backup.read(archive), `${stack}: shared volume`));
  const restoreShared = async (): Promise<void> => {
    if (!read) return;
    // No app of a new cluster serves the saved files yet, so one pass is enough. Format 1 names no cluster.
    if (!isOrigin && manifest.cluster !== "") return restoreSharedVolume(core, read());
    say(`${stack}: restored ${await restoreChangedFiles(core, read)} missing or changed files and directories`);
  };

  return withMarathon(core, (cluster) =>
    withChronos(core, chronos.placement, (askChronos) =>
      work({
        ...cluster,
        chronos: askChronos,
        journal: zookeeperJournal((use) => withZooKeeper(core, use)),
        secretsKey,
        declared: declaredDefinitions(resources, stack),
        hasSharedVolume: sharedVolume.enabled,
        isOrigin,
        usedBlockVolumes: (names) => usedBlockVolumes(access, names),
        restoreBlockVolume: (volume) =>
          restoreBlockVolume(access, volume, withCopyProgress(backup.read(volume), `${stack}: ${volume.name}`)),
        blockVolumeProblem: (volume) => blockVolumeProblem(access, volume),
        overwrittenSharedFiles: async () => (read ? overwrittenFiles(core, read) : []),
        restoreSharedVolume: restoreShared,
      }),
    ),
  );
}

const progressIntervalMs = 10_000;

/** Passes a stream on, and reports at intervals how much of it has been read. */
function withCopyProgress(source: Readable, label: string): Readable {
  let bytes = 0;
  let reportedAt = Date.now();
  const counter = new Transform({
    transform(chunk: Buffer, _encoding, done) {
      bytes += chunk.length;
      if (Date.now() - reportedAt >= progressIntervalMs) {
        reportedAt = Date.now();
        say(`${label}: ${Math.round(bytes / 1024 ** 2)} MB read`);
      }
      done(null, chunk);
    },
  });
  // The pipeline destroys the returned stream with any error.
  return pipeline(source, counter, () => {});
}
