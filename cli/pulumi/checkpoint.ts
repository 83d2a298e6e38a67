import { exportFromFileBackend, isInFileBackend } from "../../stacks/checkpoint";
import type { PulumiContext } from "../../stacks/state-key";
import { root } from "../host/paths";
import { pulumiEnv } from "./pulumi-env";
import type { State } from "./state";

export interface ExportOptions {
  /** Leave secrets encrypted, which needs no passphrase. */
  encrypted?: boolean;
  backend?: string;
}

function contextOf(backend: string | undefined): PulumiContext {
  const own = pulumiEnv();
  return { root, variables: { ...process.env, ...own, ...(backend && { PULUMI_BACKEND_URL: backend }) } };
}

/** Whether a stack exists; undefined when only Pulumi can tell. */
export function hasCheckpoint(stack: string, backend?: string): boolean | undefined {
  return isInFileBackend(stack, contextOf(backend));
}

/** What `pulumi stack export` would print; undefined when only Pulumi can tell. */
export function readCheckpoint(stack: string, { encrypted, backend }: ExportOptions = {}): Promise<State | undefined> {
  return exportFromFileBackend<State>(stack, contextOf(backend), !encrypted);
}
