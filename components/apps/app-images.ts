import type { Environment } from "../../stacks/environment";
import type { BuildRecord } from "../build-record";
import { appFolder, inRegistry } from "./app-folder";
import type { DeclaredApps } from "./declared-apps";

/** The folder in apps/ that builds an image: `docker.marathon.mesos:5000/kafka` comes from apps/kafka. */
function folderOf(text: unknown): string | undefined {
  if (typeof text !== "string" || !text.startsWith(inRegistry)) return undefined;
  const name = text.slice(inRegistry.length);
  return /^[a-z0-9-]+$/.test(name) && appFolder(name) ? name : undefined;
}

/** Replaces every reference to an image from apps/ in a definition with the name that `nameOf` returns. */
export function withImages<T>(definition: T, nameOf: (folder: string) => string): T {
  return JSON.parse(JSON.stringify(definition), (_key, value) => {
    const folder = folderOf(value);
    return folder === undefined ? value : inRegistry + nameOf(folder);
  });
}

/** The folders of apps/ whose images an environment's apps and jobs run. */
export function imageFolders({ apps, groups, jobs }: DeclaredApps): string[] {
  return foldersIn([...apps, ...groups, ...jobs.flat()]);
}

/** The folders of apps/ whose images these definitions run. */
export function foldersIn(definitions: readonly unknown[]): string[] {
  const folders = new Set<string>();
  withImages(definitions, (folder) => {
    folders.add(folder);
    return folder;
  });
  return [...folders].sort();
}

/** The host's images that an environment's Compose projects run. */
export function composeImages({ groups }: DeclaredApps): string[] {
  return groups.flatMap(({ compose }) => compose?.images ?? []);
}

/** @throws Error if set-up has not built or inspected an image of a Compose project */
export function assertComposeResolved({ groups }: DeclaredApps, { name }: Environment): void {
  const [missing] = groups.flatMap(({ compose }) => compose?.unresolved ?? []);
  if (missing)
    throw new Error(
      `the image ${missing} is not prepared yet, so nothing was changed. Run: drover setup --for ${name}`,
    );
}

/** Checks that the apps' images can be pushed, before anything is created. @throws Error that says what is missing */
export function checkImages(declared: DeclaredApps, { appRegistry }: Environment, { appImages }: BuildRecord): void {
  const folders = imageFolders(declared);
  const pushed = [...folders, ...composeImages(declared)];
  if (pushed.length > 0 && !appRegistry) {
    throw new Error(`images of apps (${pushed.join(", ")}) need the cluster's registry, which needs the shared volume`);
  }
  const missing = folders.find((folder) => !appImages[folder]);
  if (missing) throw new Error(`there is no image of apps/${missing} yet: \`drover up\` builds it`);
}
