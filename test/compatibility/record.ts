// Records the fixture of a release from a real cluster: npx tsx test/compatibility/record.ts <commit>
import { rm } from "node:fs/promises";
import { Checkout } from "../upgrade/support/checkout";
import { UpgradeCluster } from "../upgrade/support/cluster";
import { releases } from "../upgrade/support/releases";
import { createWithData } from "../upgrade/support/workloads";
import { fixturePath } from "./support/fixture";
import { recordClouds } from "./support/record-clouds";
import { recordCluster } from "./support/record-cluster";
import { loaderOf, recordInterface } from "./support/record-interface";

async function record(commit: string | undefined): Promise<void> {
  const release = releases.find((candidate) => candidate.commit === commit);
  if (!release) {
    const known = releases.map((candidate) => candidate.commit).join(", ");
    throw new Error(`name one of the releases in test/upgrade/support/releases.ts: ${known}`);
  }
  const cluster = await UpgradeCluster.prepare(release);
  try {
    await createWithData(cluster);
    await rm(fixturePath(release.commit), { recursive: true, force: true });
    await recordCluster(cluster);
  } finally {
    await cluster.remove();
  }
  const checkout = await Checkout.cached(release.commit);
  await recordInterface(release.commit, checkout);
  await recordClouds(release.commit, loaderOf(checkout));
  console.log(`recorded ${fixturePath(release.commit)}`);
}

record(process.argv[2]).catch((error: Error) => {
  console.error(error.message);
  process.exitCode = 1;
});
