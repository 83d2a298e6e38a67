import { differences } from "@drover/lib/definitions/diff";
import { withoutState } from "@drover/lib/definitions/exported";
import type { Fields } from "@drover/lib/definitions/problem";
import { type MarathonClient, resourcePath } from "@drover/lib/marathon/client";

/** An app's definition at a version. @throws Error if Marathon does not have that version */
export async function appVersion(marathon: MarathonClient, id: string, version: string): Promise<Fields> {
  const isKnown = (await marathon.versions(id)).includes(version);
  if (isKnown)
    return withoutState("app", await marathon.call("GET", `${resourcePath("apps", id)}/versions/${version}`));
  throw new Error(`${id.slice(1)} has no version ${version}. List them with: drover show ${id.slice(1)} --versions`);
}

/** An app's versions, newest first, with the fields that each one changed. */
export async function* versionsOf(
  marathon: MarathonClient,
  id: string,
): AsyncGenerator<{ version: string; changed?: string[]; before?: string }> {
  const versions = await marathon.versions(id);
  const read = async (version: string): Promise<Fields> =>
    withoutState("app", await marathon.call("GET", `${resourcePath("apps", id)}/versions/${version}`));
  let definition: Fields | undefined;
  for (const [index, version] of versions.entries()) {
    const before = versions[index + 1];
    if (before === undefined) return yield { version };
    const [after, earlier] = [definition ?? (await read(version)), await read(before)];
    yield { version, before, changed: differences(earlier, after).map(({ field }) => field) };
    definition = earlier;
  }
}

/** The newest version with another configuration. Scaling and restarts create versions too, and are skipped. */
export async function previousVersion(marathon: MarathonClient, id: string): Promise<string> {
  for await (const { before, changed } of versionsOf(marathon, id)) {
    if (before && changed?.some((field) => field !== "instances")) return before;
  }
  throw new Error(`${id.slice(1)} has no earlier configuration. Nothing was changed`);
}
