import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stateDir } from "../../../cli/host/paths";
import { configFile } from "../../../cli/pulumi/stack";
import { npm, succeeded } from "./cli";
import { removeDerivedImages } from "./engine";
import { environmentFile, stack } from "./environment";

/** With `DROVER_TEST_KEEP=1` the cluster is reused and kept. An environment named by `DROVER_TEST_ENV` is the caller's. */
export const isKept = Boolean(process.env.DROVER_TEST_KEEP ?? process.env.DROVER_TEST_ENV);

/** Exists while a test file runs, and after one has failed or was killed. */
export const unfinishedMarker = join(stateDir, `test-${stack}-unfinished`);

/** Deletes the shared cluster in whatever state it is, and rewrites its environment file. The next test creates a new one. */
export async function resetCluster(internalAuth = process.env.DROVER_TEST_INTERNAL_AUTH === "true"): Promise<void> {
  const file = configFile(stack);
  const exists = existsSync(file);
  if (exists && isKept) return;
  // A failed test may have left a file that `down` rejects. The state needs its salt.
  const salt = exists ? (/^encryptionsalt: .*\n/m.exec(readFileSync(file, "utf8"))?.[0] ?? "") : "";
  writeFileSync(file, salt + environmentFile(internalAuth));
  if (exists) await succeeded(npm("down", [stack, "--yes"], { timeoutSeconds: 540 }));
  await removeDerivedImages();
  rmSync(unfinishedMarker, { force: true });
}
