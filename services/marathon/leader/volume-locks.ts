import { contestedVolume, mayHaveBlockVolume } from "@drover/lib/marathon/model/block-volumes";
import { hasEnded, type Instance, type InstanceState } from "@drover/lib/marathon/model/instance";
import type { RunSpec } from "@drover/lib/marathon/model/run-spec";
import type { VolumeHolder } from "@drover/lib/marathon/types";
import { ownerOf } from "../placement/task-id";
import type { LeaderContext } from "./context";
import type { SilentTasks } from "./silent-tasks";
import { isInactive } from "./timeouts";

interface Context extends Pick<LeaderContext, "instances" | "definitions" | "state"> {
  readonly silentTasks: SilentTasks;
}

/**
 * Keeps a task from launching while another task may still write to its block volume. The locks are derived from the
 * stored instances, so they survive a leader failover.
 */
export class VolumeLocks {
  /** Running tasks without an instance, such as one that was expunged and came back. They are being killed. */
  private readonly strayTaskIds = new Set<string>();

  constructor(private readonly context: Context) {}

  /** Records the state of a task that belongs to no running instance. */
  noteStray(taskId: string, state: InstanceState): void {
    if (hasEnded(state) || state === "TASK_UNREACHABLE") this.strayTaskIds.delete(taskId);
    else this.strayTaskIds.add(taskId);
  }

  /**
   * The task that has to exit before a task of `spec` may launch.
   * @param launching instances that have an offer but are not registered yet
   */
  holderFor(spec: RunSpec, launching: readonly Instance[] = []): VolumeHolder | undefined {
    if (!mayHaveBlockVolume(spec)) return undefined;
    const { instances, definitions, state } = this.context;
    const heldBy = (taskId: string, appId: string, definition = state.root.specs.get(appId)) => {
      const volume = definition && contestedVolume(spec, definition);
      return volume === undefined ? undefined : { volume, taskId, appId };
    };
    for (const instance of [...instances.all(), ...launching]) {
      const holder = this.mayWrite(instance) && heldBy(instance.taskId, instance.appId, definitions.of(instance));
      if (holder) return holder;
    }
    for (const taskId of this.strayTaskIds) {
      const holder = heldBy(taskId, ownerOf(taskId).runSpecId);
      if (holder) return holder;
    }
    return undefined;
  }

  /** An unreachable task never reports its exit. Once it is inactive or silent, the volume driver's lease fences it. */
  private mayWrite(instance: Instance): boolean {
    if (this.context.silentTasks.has(instance)) return false;
    const strategy = this.context.state.root.specs.get(instance.appId)?.unreachableStrategy;
    return instance.state !== "RESERVED" && !isInactive(instance, strategy, Date.now());
  }
}
