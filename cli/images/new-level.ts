import { rmSync } from "node:fs";
import { projectPatchLevel } from "../../components/build-record";
import { writeAtomically } from "../compile/stamp";
import { readIfExists } from "../host/files";
import { imagesFile, root } from "../host/paths";
import { storeStamp } from "../steps/images";
import { patchLevelFile, proposePatchLevel, raisePatchLevel } from "./patch-level";

export interface LevelUpdate {
  /** Builds the images, runs its checks, calls `beforeUpdate`, and updates the cluster. @returns the exit code */
  update(beforeUpdate: () => Promise<void>): Promise<number>;
  /** A value that changes whenever Pulumi writes the stack's state. */
  stateVersion(): Promise<string | undefined>;
}

const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/**
 * Updates a cluster to the patch level `now`. A raised level makes every later `up` roll out new images, so the project
 * keeps it only if the update has started. Until then, the level exists only in this process.
 */
export async function updateAtNewLevel(
  now: Date,
  { update, stateVersion }: LevelUpdate,
): Promise<{ code: number; isRaised: boolean }> {
  const restore = remember([patchLevelFile, imagesFile, storeStamp]);
  const stopListening = () => {
    for (const signal of signals) process.off(signal, interrupt);
  };
  const interrupt = (signal: NodeJS.Signals) => {
    stopListening();
    restore();
    process.kill(process.pid, signal);
  };
  let isRaised = false;
  let versionBefore: string | undefined;
  const raise = async () => {
    versionBefore = await stateVersion();
    stopListening();
    raisePatchLevel(now);
    isRaised = true;
    // The program rejects images that were recorded for another level.
    const setUp = { ...JSON.parse(readIfExists(imagesFile) ?? "{}"), patchLevel: projectPatchLevel(root) };
    writeAtomically(imagesFile, `${JSON.stringify(setUp, null, 2)}\n`);
  };

  proposePatchLevel(now);
  for (const signal of signals) process.on(signal, interrupt);
  try {
    const code = await update(raise);
    if (isRaised && code !== 0) {
      // Pulumi's own preview may have refused. If the state is unreadable, the update may have started.
      const version = await stateVersion().catch(() => undefined);
      isRaised = version === undefined || version !== versionBefore;
    }
    return { code, isRaised };
  } finally {
    stopListening();
    proposePatchLevel(undefined);
    if (!isRaised) restore();
  }
}

/** @returns a function that gives the files their present content again */
function remember(files: readonly string[]): () => void {
  const contents = files.map((file) => ({ file, text: readIfExists(file) }));
  return () => {
    for (const { file, text } of contents) {
      if (text === undefined) rmSync(file, { force: true });
      else if (text !== readIfExists(file)) writeAtomically(file, text);
    }
  };
}
