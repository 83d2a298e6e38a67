import { HttpError } from "@drover/lib/http/reply";
import type { RegistryRetention } from "@drover/lib/registry-clean-up";
import { expiryOf } from "./expiry";
import type { Storage, UnusedSince } from "./storage";

/** POST a {@link CleanUpRequest} here, on the write port. */
export const cleanUpPath = "/_drover/clean-up";

export interface CleanUpRequest {
  retention: RegistryRetention;
  /** Digests, and names as `repository:tag`. */
  references: readonly string[];
}

export interface CleanUpResult {
  /** As `repository:tag` and `repository@digest`. */
  deleted: string[];
  kept: number;
}

/** @throws HttpError 400 */
export function parseRequest(body: unknown): CleanUpRequest {
  const { retention, references } = (body ?? {}) as Partial<CleanUpRequest>;
  const isPositive = (value: unknown) => typeof value === "number" && value > 0;
  if (!retention || !isPositive(retention.days) || !isPositive(retention.tags ?? 1) || !Array.isArray(references)) {
    throw new HttpError(400, "the body needs references, and retention with a positive number of days");
  }
  return { retention, references };
}

/**
 * Deletes expired tags and manifests, and then their blobs. The registry is consistent after every step, so it can be
 * aborted. Nothing may be pushed meanwhile.
 */
export async function cleanUp(
  storage: Storage,
  { retention, references }: CleanUpRequest,
  collectBlobs: (signal: AbortSignal) => Promise<void>,
  signal: AbortSignal,
): Promise<CleanUpResult> {
  const names = await storage.repositoryNames();
  const result: CleanUpResult = { deleted: [], kept: 0 };
  // The collector fails on an empty registry.
  if (names.length === 0) return result;
  const unusedSince = await storage.readUnusedSince();
  const inputs = { retention, references: new Set(references), unusedSince, nowMs: Date.now() };
  const times: UnusedSince = {};
  for (const name of names) {
    const repository = await storage.read(name, signal);
    const expiry = expiryOf(repository, inputs);
    Object.assign(times, expiry.unusedSince);
    for (const tag of expiry.tags) {
      signal.throwIfAborted();
      await storage.removeTag(name, tag);
      result.deleted.push(`${name}:${tag}`);
    }
    for (const digest of expiry.digests) {
      signal.throwIfAborted();
      await storage.removeManifest(name, digest);
      result.deleted.push(`${name}@${digest}`);
    }
    result.kept += repository.manifests.length - expiry.digests.length;
  }
  // A full volume rejects this write, and collecting the blobs is what frees it.
  const saved = await storage.writeUnusedSince(times).then(
    () => true,
    () => false,
  );
  await collectBlobs(signal);
  if (!saved) await storage.writeUnusedSince(times);
  for (const name of names) await storage.removeDanglingLinks(name, signal);
  return result;
}
