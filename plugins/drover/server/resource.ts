import type { Operation } from "../../../operations/operation";
import type { Progress } from "../../../operations/progress";

/** Why an input is invalid. */
export interface Failure {
  property: string;
  reason: string;
}

/** What the provider does for one type of resource. Properties come without secret and output wrappers. */
export interface ResourceHandler<Inputs, Outputs extends object> {
  /**
   * Validates inputs before any change, also in previews.
   * @param olds the previous inputs; empty for a new resource
   */
  check?(olds: Partial<Inputs>, news: Inputs): Failure[];
  /** Like `check`, for rules that may have to query the cluster. It runs only if `check` passes. */
  checkInCluster?(olds: Partial<Inputs>, news: Inputs): Promise<Failure[]>;
  /** Whether the resource needs an update. */
  changed(olds: Inputs & Outputs, news: Inputs): boolean;
  /** The inputs whose change replaces the resource instead of updating it. Default: none. */
  replacedBy?(news: Inputs, olds: Inputs & Outputs): string[];
  create(news: Inputs, progress: Progress, operation?: Operation): Promise<Outputs>;
  /**
   * Deletes the resource. Default: there is nothing to delete.
   * @param olds the last update's inputs, which never grant permission
   * @param operation the current run; without it, nothing is permitted
   */
  remove?(olds: Inputs & Outputs, progress: Progress, operation?: Operation): Promise<void>;
  update(olds: Inputs & Outputs, news: Inputs, progress: Progress, operation?: Operation): Promise<Outputs>;
  /** True if a failed update may have changed something, so that it must be repeated even if the change is reverted. */
  repeatsFailedUpdate?: boolean;
  /** The actual properties for a refresh, or undefined if the resource is gone. Default: those in the state. */
  read?(olds: Inputs & Outputs): Promise<(Inputs & Outputs) | undefined>;
}
