import * as pulumi from "@pulumi/pulumi";
import type { Environment } from "../stacks/environment";

/** Options with which Pulumi refuses to delete a resource, and leaves it in place when the stack is destroyed. */
export interface Kept {
  protect?: boolean;
  retainOnDelete?: boolean;
}

export function keptIf(condition: boolean): Kept {
  return condition ? { protect: true, retainOnDelete: true } : {};
}

/** Retains a data disk in production. */
export function keepData({ purpose }: Environment): Kept {
  return keptIf(purpose === "production");
}

/** For retained resources. `pulumi import` places them at the top level, and this alias lets a new stack adopt them. */
export const importable = { aliases: [{ parent: pulumi.rootStackResource }] };
