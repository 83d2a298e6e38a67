import type { RollingPlan } from "../drain/drain-queue";
import type { ResourceHandler } from "../server/resource";

// Resources that only record something in the state.

export interface CoreVersionInputs {
  /** The images of ZooKeeper and the masters. */
  images: string[];
  /** Whether there is a shared volume. Agents wait for it, so it must exist before they are restarted. */
  sharedVolume?: boolean;
  /** A rotation restarts ZooKeeper, and a volume driver that starts without ZooKeeper stops its tasks. */
  rotation?: number;
}

export interface CoreVersionOutputs {
  /** The number of changes. */
  upgrades: number;
}

/** Lets the program distinguish an upgrade from a first start. */
export const coreVersion: ResourceHandler<CoreVersionInputs, CoreVersionOutputs> = {
  changed: (olds, news) =>
    String([olds.images, olds.sharedVolume, olds.rotation]) !== String([news.images, news.sharedVolume, news.rotation]),
  create: async () => ({ upgrades: 0 }),
  update: async ({ upgrades }) => ({ upgrades: upgrades + 1 }),
};

/** Only records the plan. Drains take it from the run's settings, because `--target` skips this resource. */
export const rollingUpdate: ResourceHandler<RollingPlan, object> = {
  changed: () => false,
  create: async () => ({}),
  update: async () => ({}),
};

export interface RotationDoneInputs {
  /** `drover:rotation` */
  rotation: number;
}

/** Comes last in an update, so that the state records which rotation step the whole cluster has applied. */
export const rotationDone: ResourceHandler<RotationDoneInputs, object> = {
  changed: (olds, news) => olds.rotation !== news.rotation,
  create: async () => ({}),
  update: async () => ({}),
};

/** A type of an earlier release, which a state may still have. `MachineConfig` has adopted its files, so a delete leaves them. */
export const retired: ResourceHandler<object, object> = {
  changed: () => false,
  create: async () => ({}),
  update: async () => ({}),
};
