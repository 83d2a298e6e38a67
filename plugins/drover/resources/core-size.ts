import { isDeepStrictEqual } from "node:util";
import { configuredSize, stores } from "../../../operations/quorum/stores";
import { type CoreMember, membershipProblem } from "../quorum/allowed-changes";
import { type Ensemble, handOver, startEnsemble } from "../quorum/hand-over";
import type { ResourceHandler } from "../server/resource";

export interface CoreSizeInputs {
  members: CoreMember[];
  /** Why this cloud cannot resize the core. */
  fixedBy?: string;
}

export interface CoreSizeOutputs {
  /** The number of size changes. A reverted change counts twice, which triggers its clean-up. */
  resizes: number;
}

/** The wanted core machines. Every machine depends on it, so a change that it rejects touches none. */
export const coreSize: ResourceHandler<CoreSizeInputs, CoreSizeOutputs> = {
  check({ members: former }, { members, fixedBy }) {
    if (!former) return [];
    const reason = membershipProblem(former, members) ?? (former.length === members.length ? undefined : fixedBy);
    return reason ? [{ property: "members", reason }] : [];
  },
  changed: (olds, news) => olds.members.length !== news.members.length,
  create: async () => ({ resizes: 0 }),
  update: async ({ resizes }) => ({ resizes: resizes + 1 }),
};

/**
 * Resizes the quorums before ZooKeeper and the masters change. Its state records which machines have the cluster's
 * data.
 */
export const coreHandOver: ResourceHandler<Ensemble, object> = {
  // Only the state knows the machines that are being removed.
  changed: (olds, news) => !isDeepStrictEqual(olds.core, news.core),
  // The cluster may be older than this resource.
  async create({ core }) {
    const sizes = await Promise.all(core.flatMap((machine) => stores.map((store) => configuredSize(machine, store))));
    const other = sizes.find((size) => size !== undefined && size !== core.length);
    if (other === undefined) return {};
    throw new Error(
      `the running core has ${other} machines, which the state does not record yet; run the update with that drover:core first`,
    );
  },
  async update(olds, news, progress) {
    if (olds.core.length !== news.core.length) {
      await handOver({ ...news, core: olds.core.map((machine, i) => news.core[i] ?? machine) }, news.core, progress);
    }
    return {};
  },
};

export type CoreSettledInputs = Ensemble & CoreSizeOutputs;

/** Waits until ZooKeeper and the masters are healthy after a resize. */
export const coreSettled: ResourceHandler<CoreSettledInputs, object> = {
  changed: (olds, news) => olds.resizes !== news.resizes,
  create: async () => ({}),
  async update(_olds, news, progress) {
    await startEnsemble(news, progress).catch((error: Error) => {
      throw new Error(
        `the core of ${news.core.length} machines is not in sync: ${error.message}. Run the update again`,
      );
    });
    return {};
  },
};
