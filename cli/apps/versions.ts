import { differences } from "@drover/lib/definitions/diff";
import { withoutState } from "@drover/lib/definitions/exported";
import type { Fields } from "@drover/lib/definitions/problem";
import { nameOf } from "@drover/lib/definitions/workloads";
import { serviceVersion, serviceVersions } from "@drover/lib/marathon/change-service";
import type { MarathonClient } from "@drover/lib/marathon/client";
import type { Service } from "@drover/lib/marathon/services";

/** @throws Error if Marathon does not have that version */
export async function assertHasVersion(marathon: MarathonClient, service: Service, version: string): Promise<void> {
  if ((await serviceVersions(marathon, service)).includes(version)) return;
  const name = nameOf(service);
  throw new Error(`${name} has no version ${version}. List them with: drover show ${name} --versions`);
}

/** The definition of an app or a pod at a version. */
export async function definitionAt(marathon: MarathonClient, service: Service, version: string): Promise<Fields> {
  return withoutState(service.pod ? "pod" : "app", await serviceVersion(marathon, service, version));
}

/** The versions of an app or a pod, newest first, with the fields that each one changed. */
export async function* versionsOf(
  marathon: MarathonClient,
  service: Service,
): AsyncGenerator<{ version: string; changed?: string[]; before?: string }> {
  const versions = await serviceVersions(marathon, service);
  const read = (version: string): Promise<Fields> => definitionAt(marathon, service, version);
  let definition: Fields | undefined;
  for (const [index, version] of versions.entries()) {
    const before = versions[index + 1];
    if (before === undefined) return yield { version };
    const [after, earlier] = [definition ?? (await read(version)), await read(before)];
    yield { version, before, changed: differences(earlier, after).map(({ field }) => field) };
    definition = earlier;
  }
}

/** Whether a changed field is the number of instances of an app or a pod. */
export const isInstanceCount = (field: string): boolean => /^(scaling\.)?instances$/.test(field);

/** The newest version with another configuration. Scaling and restarts create versions too, and are skipped. */
export async function previousVersion(marathon: MarathonClient, service: Service): Promise<string> {
  for await (const { before, changed } of versionsOf(marathon, service)) {
    if (before && changed?.some((field) => !isInstanceCount(field))) return before;
  }
  throw new Error(`${nameOf(service)} has no earlier configuration. Nothing was changed`);
}
