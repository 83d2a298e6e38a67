import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Command } from "commander";
import { withZooKeeper } from "../../operations/zookeeper/access";
import { finishBackup, makeBackupFolder, secretsFile, treeFile, volumeFile } from "../backup/folder";
import { readSecretsKey } from "../backup/secrets";
import { saveSharedVolume } from "../backup/shared-volume";
import { writeNodes } from "../backup/tree-files";
import { readTree, trees } from "../backup/zookeeper-trees";
import { runningOutputs } from "../cluster/outputs";
import { coreTargets } from "../cluster/ssh-targets";
import { environmentArgument, examples, exitsWith } from "../command-line";
import { stackEnvironment } from "../pulumi/stack";
import { say } from "../terminal/progress";

export function addBackup(drover: Command): void {
  drover
    .command("backup")
    .description("Save what Marathon and Chronos know, and the shared volume.")
    .argument("<folder>", "an empty or new one")
    .addArgument(environmentArgument())
    .addHelpText("after", examples("backup /srv/backups/monday"))
    .action(exitsWith(backup));
}

async function backup(path: string, stack: string): Promise<number> {
  const folder = resolve(path);
  const values = await runningOutputs(stack);
  const core = coreTargets(stack, values);
  await makeBackupFolder(folder);

  await withZooKeeper(core, async (client) => {
    for (const [tree, path] of Object.entries(trees)) {
      const nodes = await readTree(client, path);
      await writeNodes(join(folder, treeFile(tree)), nodes);
      say(`${stack}: ${path}: ${nodes.length} nodes`);
    }
  });
  const key = core[0] && (await readSecretsKey(core[0]));
  if (key) writeFileSync(join(folder, secretsFile), key, { mode: 0o600 });
  if (stackEnvironment(stack).sharedVolume.enabled && core[0]) {
    say(`${stack}: copying the shared volume`);
    await saveSharedVolume(core[0], join(folder, volumeFile));
  }
  const { files } = await finishBackup(folder, stack);
  const bytes = Object.values(files).reduce((sum, file) => sum + file.bytes, 0);
  say(`${stack}: saved to ${folder}, ${(bytes / 1024 ** 2).toFixed(1)} MB; it holds secrets of apps: keep it private`);
  return 0;
}
