import type { Backup } from "@drover/lib/backup/contents";
import { readClusterId, readSecretsKey } from "@drover/lib/backup/definitions";
import { withChronos } from "@drover/lib/remote/chronos";
import { withMarathon } from "@drover/lib/remote/marathon";
import { withZooKeeper } from "@drover/lib/remote/zookeeper";
import { mainSettings } from "../../stacks/cluster-resources";
import { environmentOfSettings } from "../../stacks/reader";
import { machineAccess } from "../backup/access";
import { runningOutputs } from "../cluster/outputs";
import { exportState } from "../pulumi/deployment";
import { stackEnvironment } from "../pulumi/stack";
import { resourcesIn, revealSecrets, type StateResource } from "../pulumi/state";
import { say } from "../terminal/progress";
import { declaredDefinitions } from "./declared";
import { zookeeperJournal } from "./journal";
import { overwrittenFiles, restoreSharedVolume } from "./shared-volume";
import type { RestoreTarget } from "./types";
import { blockVolumeProblem, usedBlockVolumes } from "./used-volumes";
import { restoreBlockVolume, restorePersistentVolume } from "./write-volume";

/** Connects to a running cluster for as long as `work` takes. */
export async function withTarget<T>(
  stack: string,
  backup: Backup,
  work: (target: RestoreTarget) => Promise<T>,
): Promise<T> {
  const access = machineAccess(stack, await runningOutputs(stack));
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
  const context = { access, backup, progress: (line: string) => say(`${stack}: ${line}`) };
  const restoreShared = async (): Promise<void> => {
    // No app of a new cluster serves the saved files yet. Format 1 names no cluster.
    const count = archive && (await restoreSharedVolume(context, archive, isOrigin || manifest.cluster === ""));
    if (count !== undefined) context.progress(`restored ${count} files and directories`);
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
        restoreBlockVolume: (volume) => restoreBlockVolume(context, volume),
        restorePersistentVolume: (volume, owner) => restorePersistentVolume(context, volume, owner),
        blockVolumeProblem: (volume) => blockVolumeProblem(access, volume),
        overwrittenSharedFiles: async () => (archive ? overwrittenFiles(context, archive) : []),
        restoreSharedVolume: restoreShared,
      }),
    ),
  );
}
