import type { FileSystem } from "@drover/lib/block-volume";
import { type Found, inBlockStore, type LoopStore } from "../block-store/store";
import type { Failure, ResourceHandler } from "../server/resource";

export interface BlockVolumeInputs {
  name: string;
  /** GB. */
  sizeGb: number;
  fs: FileSystem;
  type?: string;
  zone?: string;
  /** Undefined on clouds, where the disk is a separate resource that depends on this one. */
  store?: LoopStore;
}

/** The properties that cannot change without losing the data. */
const fixed = ["fs", "type", "zone"] as const;

/** Rejects every change except growth. */
function failures(olds: Partial<BlockVolumeInputs>, news: BlockVolumeInputs): Failure[] {
  const { name, sizeGb: before = 0 } = olds;
  if (name === undefined) return [];
  const shrunk = `block volume ${name} has ${before} GB: it can only grow, not become ${news.sizeGb} GB`;
  return [
    ...(news.sizeGb < before ? [{ property: "sizeGb", reason: shrunk }] : []),
    ...fixed
      .filter((property) => olds[property] !== news[property])
      .map((property) => ({
        property,
        reason: `block volume ${name} has the ${property} ${olds[property] ?? "of the cloud's choice"}: that cannot be changed; declare another volume and move the data`,
      })),
  ];
}

async function converge({ name, sizeGb, fs, type, store }: BlockVolumeInputs): Promise<Found | undefined> {
  return store && inBlockStore(store, "make", name, `size=${sizeGb}`, `fs=${fs}`, ...(type ? [`type=${type}`] : []));
}

/** A block volume that an environment declares. */
export const blockVolume: ResourceHandler<BlockVolumeInputs, object> = {
  check: failures,
  changed: (olds, news) =>
    olds.sizeGb !== news.sizeGb ||
    olds.store?.volume !== news.store?.volume ||
    // A delete uses the image in the state, so it is kept current.
    olds.store?.image !== news.store?.image,
  async create(news) {
    await converge(news);
    return {};
  },
  async update(olds, news, progress) {
    const [slave] = (await converge(news))?.attachedTo ?? [];
    // The kernel grows a mounted ext4 only with CAP_SYS_RESOURCE, which local machines do not have.
    if (slave && news.fs === "ext4" && news.sizeGb > olds.sizeGb) {
      progress(
        `block volume ${news.name} now has ${news.sizeGb} GB, but a local cluster cannot grow ext4 while it is in use on ${slave}. Restart its app to use the space: drover restart <app>`,
        "warning",
      );
    }
    return {};
  },
  async read(olds) {
    if (!olds.store) return olds;
    const found = await inBlockStore(olds.store, "show", olds.name);
    return found ? { ...olds, sizeGb: found.sizeGb } : undefined;
  },
  async remove({ name, store }, _progress, operation) {
    // `--replace` deletes a resource after creating it again, and both are the same volume.
    if (operation?.kind === "update" && Object.hasOwn(operation.environment.blockVolumes, name)) return;
    if (store) await inBlockStore(store, "remove", name);
  },
};
