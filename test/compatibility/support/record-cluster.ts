import { cp, readFile } from "node:fs/promises";
import { withZooKeeper } from "@drover/lib/remote/zookeeper";
import { coreTargets } from "../../../cli/cluster/ssh-targets";
import { knownHosts } from "../../../components/machines/ssh-options";
import { stack, type UpgradeCluster } from "../../upgrade/support/cluster";
import { definitionsOf, fieldsOfCluster } from "../../upgrade/support/snapshot";
import { fixturePath, portableJson, save } from "./fixture";
import { shrinkBackup } from "./shrink-backup";
import { readTree } from "./zookeeper-trees";

/** Records everything that a running cluster and its checkout have stored. */
export async function recordCluster(cluster: UpgradeCluster): Promise<void> {
  const { checkout, release, outputs } = cluster;
  const { commit } = release;

  await cp(cluster.backupFolder, fixturePath(commit, "backup"), { recursive: true });
  await shrinkBackup(fixturePath(commit, "backup"), checkout.folder);
  await save(commit, "definitions.json", await definitionsOf(cluster));
  const knownHostsFile = checkout.path(knownHosts(stack));
  const core = coreTargets(stack, outputs).map((target) => ({ ...target, knownHostsFile }));
  const nodes = await withZooKeeper(core, async (client) => [
    ...(await readTree(client, "/marathon")),
    ...(await readTree(client, "/chronos")),
  ]);
  await save(commit, "zookeeper.json.br", nodes);

  for (const file of checkout.ownFiles()) {
    const text = await readFile(checkout.path(file), "utf8");
    await save(commit, `project/${file}`, text);
  }
  // The keys in it belong to a cluster that is deleted next. Encrypted, they could be neither checked nor compressed.
  const state = await checkout.pulumi("stack", "export", "--show-secrets", "--stack", stack);
  await save(commit, "state.json.br", portableJson(JSON.parse(state), checkout.folder));
  if (release.jsonCommands.includes("audit")) {
    const logs = await cluster.on("ops100", "find /disk/ssd -path '*/audit/*.log' -type f -exec cat {} +");
    await save(commit, "audit.log.br", logs);
  }
  await save(commit, "fields.json", await fieldsOfCluster(cluster));
}
