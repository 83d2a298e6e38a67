import { isDeepStrictEqual } from "node:util";
import { type CoreMember, membershipProblem } from "../../../operations/quorum/allowed-changes";
import { type Ensemble, handOver, startEnsemble } from "../../../operations/quorum/hand-over";
import { configuredSize, stores } from "../../../operations/quorum/stores";
import type { ResourceHandler } from "../server/resource";

export interface CoreSizeInputs {
  members: CoreMember[];
  /** Why there cannot be more or fewer on this cloud. */
  fixedBy?: string;
}

export interface CoreSizeOutputs {
  /** How often another size was asked for. A change that is taken back counts twice, and so is cleared up after. */
  resizes: number;
}

/** Which core machines there are to be. Every machine waits for it, so a change that is refused here touches none. */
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

/** Stands before ZooKeeper and the masters. Its state says which machines have the cluster's data. */
export const coreHandOver: ResourceHandler<Ensemble, object> = {
  // Machines that go are known from the state alone.
  changed: (olds, news) => !isDeepStrictEqual(olds.core, news.core),
  // A cluster may be older than this resource.
  async create({ core }) {
    const sizes = await Promise.all(core.flatMap((machine) => stores.map((store) => configuredSize(machine, store))));
    const other = sizes.find((size) => size !== undefined && size !== core.length);
    if (other === undefined) return {};
    throw new Error(`the core is one of ${other}, which the state does not say yet: run the update with those first`);
  },
  async update(olds, news, progress) {
    if (olds.core.length !== news.core.length) {
      await handOver({ ...news, core: olds.core.map((machine, i) => news.core[i] ?? machine) }, news.core, progress);
    }
    return {};
  },
};

export type CoreSettledInputs = Ensemble & CoreSizeOutputs;

/** Holds back what comes after a hand-over until ZooKeeper and the masters are healthy. */
export const coreSettled: ResourceHandler<CoreSettledInputs, object> = {
  changed: (olds, news) => olds.resizes !== news.resizes,
  create: async () => ({}),
  async update(_olds, news, progress) {
    await startEnsemble(news, progress).catch((error: Error) => {
      throw new Error(`the core of ${news.core.length} is not in step: ${error.message}. Run the update again`);
    });
    return {};
  },
};
