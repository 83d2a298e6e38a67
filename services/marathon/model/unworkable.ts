import { isDeepStrictEqual } from "node:util";
import type { ErrorDetail } from "@drover/lib/marathon/types";
import { blockVolumesOf } from "./block-volumes";
import { isPod, type RunSpec, type UnversionedApp } from "./run-spec";

/**
 * Reasons why a definition can never work, although earlier releases accepted it. A fault that the stored definition
 * already has is not reported, so that it can still be scaled and restarted.
 */
export function unworkableProblems(spec: RunSpec, stored: RunSpec | undefined): ErrorDetail[] {
  const known = stored ? problemsOf(stored) : [];
  return problemsOf(spec).filter((problem) => !known.some((each) => isDeepStrictEqual(each, problem)));
}

function problemsOf(spec: RunSpec): ErrorDetail[] {
  return isPod(spec) ? [] : sharedBlockVolumes(spec);
}

function sharedBlockVolumes(app: UnversionedApp): ErrorDetail[] {
  // The validation of external volumes has its own limit of one instance.
  if (app.instances <= 1 || app.container?.volumes.some((volume) => "external" in volume)) return [];
  return blockVolumesOf(app).map((name) => ({
    path: "/instances",
    errors: [`must be 0 or 1, because only one task at a time can mount the block volume ${name}`],
  }));
}
