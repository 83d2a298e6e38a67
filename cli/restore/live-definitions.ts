import type { MarathonClient } from "@drover/lib/marathon/client";
import type { AskChronos } from "@drover/lib/remote/chronos";
import type { Definition } from "../../operations/workloads/definition";
import type { JobDefinition } from "../../operations/workloads/job-definition";
import type { Definitions, GroupDefinition } from "./definitions";

interface GroupTree extends GroupDefinition {
  apps?: Definition[];
  pods?: { spec: Definition }[];
  groups?: GroupTree[];
}

const flatten = (group: GroupTree): GroupTree[] => [group, ...(group.groups ?? []).flatMap(flatten)];

/** Sends a request to Chronos' scheduler API. @returns the response body @throws Error unless it succeeds */
export async function callChronos(chronos: AskChronos, method: string, path: string, body?: object): Promise<string> {
  const answer = await chronos(method, `/v1/scheduler/${path}`, body);
  if (answer.status < 400) return answer.body;
  throw new Error(`Chronos answered ${method} ${path} with ${answer.status}: ${answer.body.trim()}`);
}

export async function readJobs(chronos: AskChronos): Promise<JobDefinition[]> {
  return JSON.parse(await callChronos(chronos, "GET", "jobs")) as JobDefinition[];
}

/** @param root the answer to `GET /v2/groups` */
export function flattenDefinitions(root: object, jobs: readonly object[]): Definitions {
  const groups = flatten(root as GroupTree);
  return {
    groups: groups.map(({ id, dependencies = [], enforceRole }) => ({ id, dependencies, enforceRole })),
    apps: groups.flatMap(({ apps = [] }) => apps),
    pods: groups.flatMap(({ pods = [] }) => pods.map(({ spec }) => spec)),
    jobs: jobs as JobDefinition[],
  };
}

/** What the cluster runs now. */
export async function readLiveDefinitions(marathon: MarathonClient, chronos: AskChronos): Promise<Definitions> {
  return flattenDefinitions(...(await Promise.all([marathon.call<object>("GET", "/v2/groups"), readJobs(chronos)])));
}
