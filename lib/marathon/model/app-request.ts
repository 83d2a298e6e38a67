import * as z from "zod";
import type { ErrorDetail } from "../types";
import { assertValid, invalidObject, unsupported } from "./api-error";
import { type AppDefaults, completeApp, mergeUpdate } from "./app-definition";
import { migrateNetworking, type NetworkedApp } from "./app-networking";
import { appSchema, newAppSchema, type RawApp } from "./app-schema";
import { missingFeatures } from "./features";
import { checkShape, isEmpty } from "./json-shape";
import { absoluteId } from "./path-id";
import { rolesFor } from "./roles";
import { appOf, type Root } from "./root";
import type { UnversionedApp } from "./run-spec";
import { secretProblems } from "./secrets";

export interface AppRequestRules extends AppDefaults {
  /** `--default_network_name` */
  defaultNetworkName?: string;
  /** Features of `--enable_features`. */
  features: ReadonlySet<string>;
  /** `--secrets_key`. Without it, sealed secrets are not verified. */
  secretsKey?: string;
}

/** A submitted app that has a valid shape and uses only supported features. */
export interface AppRequest {
  /** Absolute; undefined if the request has no id. */
  id?: string;
  app: NetworkedApp;
}

/** Parses a new app. Relative ids resolve against the group `base`. @throws ApiError 422 */
export function readNewApp(body: unknown, base: string, rules: AppRequestRules): AppRequest {
  return toRequest(checkShape(newAppSchema, body), base, rules);
}

/** Parses an app update, whose id is optional. @throws ApiError 422 */
export function readApp(body: unknown, base: string, rules: AppRequestRules): AppRequest {
  return toRequest(checkShape(appSchema, body), base, rules);
}

/** @throws ApiError 422 */
export function readApps(body: unknown, base: string, rules: AppRequestRules): AppRequest[] {
  return checkShape(z.array(appSchema), body).map((raw) => toRequest(raw, base, rules));
}

/** @throws ApiError 422 if the request has no id */
export function requiredId({ id }: AppRequest): string {
  if (id === undefined) throw invalidObject([{ path: "/id", errors: ["error.path.missing"] }]);
  return id;
}

/** Applies an update. @param isPartial omitted fields keep their values instead of reverting to the defaults */
export function updatedApp(
  root: Root,
  id: string,
  update: NetworkedApp,
  isPartial: boolean,
  rules: AppRequestRules,
): UnversionedApp {
  const current = isPartial ? appOf(root, id) : undefined;
  const role = rolesFor(id, root.groups, rules.role).initial;
  return completeApp(id, current ? mergeUpdate(current, update) : update, { role });
}

export function toRequest(raw: RawApp, base: string, rules: AppRequestRules): AppRequest {
  assertValid([
    ...missingFeatures(raw, rules.features),
    ...secretProblems(raw.secrets, { "/env": raw.env }, rules),
    ...unsupportedFields(raw),
  ]);
  return {
    ...(raw.id === undefined ? {} : { id: absoluteId(raw.id, base) }),
    app: migrateNetworking(raw, rules.defaultNetworkName),
  };
}

/** Upstream fields that Drover does not implement. Each is rejected by name rather than silently ignored. */
function unsupportedFields(app: RawApp): ErrorDetail[] {
  const details: ErrorDetail[] = [];
  const reject = (given: boolean, path: string, what: string) => {
    if (given) details.push(unsupported(path, what));
  };
  reject(app.check !== undefined, "/check", "general checks are");
  reject(!["", "//cmd"].includes(app.executor ?? ""), "/executor", "custom executors are");
  reject(!isEmpty(app.container?.linuxInfo), "/container/linuxInfo", "Linux settings of a container are");
  for (const [index, volume] of (app.container?.volumes ?? []).entries()) {
    const path = `/container/volumes(${index})`;
    reject(volume.persistent?.profileName !== undefined, `${path}/persistent/profileName`, "storage profiles are");
    reject(
      volume.external !== undefined && volume.external.provider !== "dvdi",
      `${path}/external/provider`,
      `volume providers other than dvdi are`,
    );
  }
  return details;
}
