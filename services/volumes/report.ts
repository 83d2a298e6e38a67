import { HttpError, json } from "@drover/lib/http/reply";
import { Router } from "@drover/lib/http/router";
import type { VolumeReport } from "@drover/lib/volume-report";
import type { Backend } from "./cloud/backend";
import type { Leases } from "./lease/leases";
import { probeSharedVolume } from "./shared-volume";

/** Clouds limit their request rates, so answers are cached for this long. */
const keptMs = 4_000;

async function report(backend: Backend, leases: Leases): Promise<VolumeReport> {
  const [volumes, snapshots, holders, shared] = await Promise.all([
    backend.list(),
    backend.snapshots(),
    leases.holders(),
    probeSharedVolume(),
  ]);
  return {
    volumes: volumes.map(({ name, sizeGb, fs, encrypted, zone, createdAt }) => {
      const holder = holders.get(name);
      return {
        name,
        sizeGb,
        fs,
        encrypted,
        zone,
        createdAt,
        holder: holder && { slave: holder.slave, since: holder.since },
      };
    }),
    snapshots,
    shared,
  };
}

/** Lists the cluster's volumes. `?fresh` bypasses the cache, so that a backup cannot miss a new volume. */
export function reportApi(backend: Backend, leases: Leases): Router {
  let last: { at: number; report: Promise<VolumeReport> } | undefined;
  return new Router().on("GET", "/volumes", async ({ query }) => {
    if (!last || query.has("fresh") || Date.now() - last.at > keptMs)
      last = { at: Date.now(), report: report(backend, leases) };
    return json(
      await last.report.catch((error: Error) => {
        throw new HttpError(502, error.message);
      }),
    );
  });
}
