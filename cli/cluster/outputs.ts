import { existsSync } from "node:fs";
import { mainSettings } from "../../stacks/cluster-resources";
import { binDir } from "../host/paths";
import { savedLogin } from "../login/saved-login";
import { isBackendShared } from "../pulumi/backend";
import { missingStateHint } from "../pulumi/conflicts";
import { tryExportState } from "../pulumi/deployment";
import { trySyncRecords } from "../pulumi/shared-records";
import { useSettings } from "../pulumi/stack";
import { type Outputs, outputsIn, resourcesIn } from "../pulumi/state";
import { setUpPulumi } from "../setup";

/** The outputs of a running cluster. @throws Error that says what to run when there is none */
export async function runningOutputs(stack: string): Promise<Outputs> {
  const [state] = (await hasPulumi()) ? await Promise.all([tryExportState(stack), trySyncRecords(stack)]) : [];
  // A user who has logged in must not be told to create a cluster that exists.
  if (!state && savedLogin(stack)) {
    throw new Error(
      `this command needs the state of ${stack}, which this project does not have. A login covers apps and jobs only.`,
    );
  }
  if (!state)
    throw new Error(
      `this project has no state of ${stack}.\nTo create the cluster, run: drover up ${stack}\nIf it is already running, ${missingStateHint}.`,
    );
  useSettings(stack, mainSettings(resourcesIn(state)));
  const outputs = outputsIn(state);
  if (!outputs.ssh) throw new Error(`${stack} is only partly created. Finish it with: drover up ${stack}`);
  return outputs;
}

/** Whether `up` has created an environment's cluster. */
export async function hasCluster(stack: string): Promise<boolean> {
  const state = (await hasPulumi()) ? await tryExportState(stack) : undefined;
  return Boolean(state && outputsIn(state).ssh);
}

/** Sets Pulumi up in a fresh checkout, which can operate a cluster whose state is shared. */
async function hasPulumi(): Promise<boolean> {
  if (!existsSync(binDir) && isBackendShared()) await setUpPulumi();
  return existsSync(binDir);
}
