import type { Operation } from "../../../operations/operation";
import type { Progress } from "../../../operations/progress";

/** Why a property cannot be what the program says. */
export interface Failure {
  property: string;
  reason: string;
}

/** What the provider does for one type of resource. Properties come without secret and output wrappers. */
export interface ResourceHandler<Inputs, Outputs extends object> {
  /**
   * What is wrong with these inputs, asked before anything is done, in previews too. Default: nothing.
   * @param olds inputs that there were before; empty for a resource that is new
   */
  check?(olds: Partial<Inputs>, news: Inputs): Failure[];
  /** True when these inputs ask for something else than what there is. */
  changed(olds: Inputs & Outputs, news: Inputs): boolean;
  /** Names of the inputs for whose sake it is removed and made again, rather than updated. Default: none. */
  replacedBy?(news: Inputs, olds: Inputs & Outputs): string[];
  create(news: Inputs, progress: Progress, operation?: Operation): Promise<Outputs>;
  /**
   * Deletes the resource. Default: there is nothing to delete.
   * @param olds the last update's inputs, which never grant permission
   * @param operation the current run; without it, nothing is permitted
   */
  remove?(olds: Inputs & Outputs, progress: Progress, operation?: Operation): Promise<void>;
  update(olds: Inputs & Outputs, news: Inputs, progress: Progress, operation?: Operation): Promise<Outputs>;
  /** What a refresh finds: the properties as they are, or undefined when it is gone. Default: as the state says. */
  read?(olds: Inputs & Outputs): Promise<(Inputs & Outputs) | undefined>;
}
