import { heldWorkloadsVariable, mainSettings, resourcesOf } from "../../stacks/cluster-resources";
import { readIfExists, replaceFile } from "../host/files";
import { backendDir } from "../host/paths";
import { currentBackend, displayUrl } from "../pulumi/backend";
import { operationFiles, syncRecords } from "../pulumi/shared-records";
import { resourcesIn, type State, type StateResource } from "../pulumi/state";

export const steps = ["rebuild", "restore", "verify", "done"] as const;
export type RecoveryStep = (typeof steps)[number];

/** How far the rebuild of a lost cluster has come. On a shared backend, every colleague has it. `down` deletes it. */
export interface Journal {
  /** The backup's id. A repeated command keeps to it, although the empty cluster may have backed itself up since. */
  backup: string;
  next: RecoveryStep;
  /** The {@link identityOf} the lost cluster. */
  lost?: string;
}

export const parseJournal = (text: string | undefined): Journal | undefined => (text ? JSON.parse(text) : undefined);

export const readJournal = (stack: string): Journal | undefined =>
  parseJournal(readIfExists(operationFiles(stack).recover));

export async function writeJournal(stack: string, journal: Journal): Promise<void> {
  replaceFile(operationFiles(stack).recover, JSON.stringify(journal));
  await syncRecords(stack, { claim: true });
}

/** The resources of the stack's main cluster, including its apps in code. */
export function clusterResources(state: State): StateResource[] {
  const resources = resourcesIn(state);
  return resourcesOf(resources, mainSettings(resources)?.prefixes ?? [""]);
}

const identityIn = (state: State) => clusterResources(state).find(({ type }) => type === "drover:index:Identity");

/** False for a state that is empty, or has only imported volumes and the program's own resources. */
export const describesCluster = (state: State | undefined): state is State =>
  state !== undefined && identityIn(state) !== undefined;

/** Distinguishes the states of successive clusters of one environment, without decrypting them. */
export function identityOf(state: State): string | undefined {
  return identityIn(state)?.created;
}

/** Whether a state describes the cluster that this project has rebuilt. */
export function isOfLostCluster(stack: string, state: State): boolean {
  const lost = readJournal(stack)?.lost;
  return lost !== undefined && lost === identityOf(state);
}

/** @throws Error when an update would start apps without their data, or would treat the rebuilt cluster as leftovers */
export function assertNotRecovering(stack: string, state: State): void {
  if (isOfLostCluster(stack, state)) {
    throw new Error(
      `${displayUrl(currentBackend().url)} has the state of the lost cluster, and the rebuilt one's is in ${backendDir}. Nothing was changed.\nRemove backend.url from Pulumi.yaml, then run \`drover state move\` with that URL.`,
    );
  }
  const journal = readJournal(stack);
  if (process.env[heldWorkloadsVariable] === stack || !journal || !/rebuild|restore/.test(journal.next)) return;
  throw new Error(
    `the recovery of ${stack} is unfinished, and an update could start apps without their data. Nothing was changed.\nFinish it with: drover recover <repository> -e ${stack} --backup ${journal.backup}\nTo abandon it, run: drover down ${stack}`,
  );
}
