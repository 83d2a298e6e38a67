import type { JobSummary } from "@drover/lib/chronos/summary";
import type { Kind } from "@drover/lib/definitions/exported";
import type { Fields } from "@drover/lib/definitions/problem";
import { type AppEmbed, type MarathonClient, resourcePath } from "@drover/lib/marathon/client";
import type { App } from "@drover/lib/marathon/types";
import { nearest } from "@drover/lib/nearest";
import type { ClusterApi } from "../cluster/api";

/** Marathon's absolute id for a name: `/web` for `web`. */
export function appId(name: string): string {
  return `/${name.split("/").filter(Boolean).join("/")}`;
}

/** An error that suggests the nearest name. */
export function notFound(what: string, name: string, known: readonly string[], listCommand: string): Error {
  const meant = nearest(name, known);
  return new Error(`there is no ${what} ${name}${meant ? `, did you mean ${meant}?` : `; ${listCommand} lists them`}`);
}

const appNames = async (marathon: MarathonClient): Promise<string[]> =>
  (await marathon.apps()).map(({ id }) => id.slice(1));

/** @throws Error if there is no such app */
export async function findApp(marathon: MarathonClient, name: string, embed: readonly AppEmbed[] = []): Promise<App> {
  const found = await marathon.tryFindApp(name, embed);
  if (found) return found;
  throw notFound("app", appId(name).slice(1), await appNames(marathon), "`drover apps`");
}

export const jobPath = (name: string): string => `/v1/scheduler/job/${encodeURIComponent(name)}`;

export async function jobSummaries(cluster: ClusterApi): Promise<JobSummary[]> {
  return (await cluster.request<{ jobs: JobSummary[] }>("chronos", "/v1/scheduler/jobs/summary")).jobs;
}

/** A definition as its API returns it. */
export async function tryGet(cluster: ClusterApi, kind: Kind, id: string): Promise<Fields | undefined> {
  if (kind === "job") {
    const exists = (await jobSummaries(cluster)).some(({ name }) => name === id);
    return exists ? cluster.request("chronos", jobPath(id)) : undefined;
  }
  const found = await cluster.marathon.tryGet<Fields>(resourcePath(`${kind}s` as const, id));
  return kind === "app" ? (found?.app as Fields | undefined) : found;
}

export interface Found {
  kind: Kind;
  /** The absolute id, or a job's name. */
  id: string;
  value: Fields;
}

/**
 * Finds the app, pod, job or group with a name, in that order.
 * @param onlyJobs for a job that has the name of an app
 * @throws Error if there is none
 */
export async function findWorkload(cluster: ClusterApi, name: string, onlyJobs = false): Promise<Found> {
  for (const kind of onlyJobs ? (["job"] as const) : (["app", "pod", "job", "group"] as const)) {
    const id = kind === "job" ? name : appId(name);
    const value = await tryGet(cluster, kind, id);
    if (value) return { kind, id, value };
  }
  const jobs = (await jobSummaries(cluster)).map((job) => job.name);
  if (onlyJobs) throw notFound("job", name, jobs, "`drover jobs`");
  const known = [...(await appNames(cluster.marathon)), ...jobs];
  throw notFound("app or job", appId(name).slice(1), known, "`drover apps` or `drover jobs`");
}
