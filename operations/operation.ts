import { allowsDeleting, type DataName } from "../stacks/delete-data";
import type { Environment } from "../stacks/environment";
import { Declared } from "./workloads/declared";

/** The Pulumi run that a handler is called for. */
export type Operation =
  /** `pulumi up`, with or without `--target` and `--replace`. The environment is this run's configuration. */
  | { kind: "update"; environment: Environment; declared?: Declared }
  /** `pulumi destroy`, of the whole stack or of targets. No program runs, so there is no current configuration. */
  | { kind: "destroy" };

/** Whether the current update permits deleting the named data. A permission left in the state never counts. */
export function mayDelete(operation: Operation | undefined, name: DataName): boolean {
  return operation?.kind === "update" && allowsDeleting(operation.environment.policy, name);
}

/** Empty for `pulumi destroy`, which declares nothing. */
export function declaredIn(operation: Operation | undefined): Declared {
  return (operation?.kind === "update" ? operation.declared : undefined) ?? new Declared();
}
