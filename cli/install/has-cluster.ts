import { existsSync } from "node:fs";
import { binDir } from "../host/paths";
import { isBackendShared } from "../pulumi/backend";
import { tryExportState } from "../pulumi/deployment";
import { outputsIn } from "../pulumi/state";
import { setUpPulumi } from "../setup";

/** Whether `up` has created an environment's cluster. */
export async function hasCluster(stack: string): Promise<boolean> {
  if (!existsSync(binDir) && isBackendShared()) await setUpPulumi();
  const state = existsSync(binDir) ? await tryExportState(stack) : undefined;
  return Boolean(state && outputsIn(state).ssh);
}
