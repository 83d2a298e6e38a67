import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { version } from "../package.json";

/** The facts about images and the host that set-up records for the program. cli/steps/images.ts writes them. */
export interface BuildRecord {
  /** The release of Drover that wrote the file. Releases up to 0.2.0 omit it. */
  release?: string;
  /** The content of stacks/patch-level that the tags depend on; empty without that file. */
  patchLevel?: string;
  /** The images and the store that are named here but were not built, for example by a preview. */
  unbuilt?: readonly string[];
  /** The volume from which machines on Docker get their images. */
  store: string;
  /** The project's state folder, which identifies its objects on a shared Docker engine. */
  clone: string;
  /** The cgroup version of the host's Docker engine. */
  cgroupVersion: 1 | 2;
  /** The address of the engine that has the images, if a Docker context selects it. */
  engine?: string | undefined;
  /** The reference of each of Drover's images, by name. */
  images: Readonly<Record<string, string>>;
  /** The example apps' images that slaves on Docker have, each with the name that definitions use. */
  examples?: Readonly<Record<string, string>>;
  /** The reference of each declared app's image, by its folder in apps/. */
  appImages: Readonly<Record<string, string>>;
}

/** The project's state folder. It is relative, so that no path of the host gets into the Pulumi state. */
export const stateFolder = process.env.DROVER_STATE_DIR ?? ".drover";

/** The project's patch level as it is written; empty when there is none. */
export function projectPatchLevel(project = "."): string {
  const file = join(project, "stacks", "patch-level");
  return existsSync(file) ? readFileSync(file, "utf8").trim() : "";
}

/** @throws Error when set-up has not run for this release and patch level */
export function readBuildRecord(): BuildRecord {
  const file = join(stateFolder, "images.json");
  if (!existsSync(file)) throw new Error(`${file} is missing. Run: drover setup`);
  const setUp = JSON.parse(readFileSync(file, "utf8")) as BuildRecord;
  if (setUp.release !== undefined && setUp.release !== version) {
    throw new Error(
      `${file} lists the images of Drover ${setUp.release}, but ${version} is installed. Run: drover setup`,
    );
  }
  // Otherwise a plain `pulumi up` would undo a colleague's `drover patch`.
  if (setUp.patchLevel !== undefined && setUp.patchLevel !== projectPatchLevel()) {
    throw new Error(`stacks/patch-level has changed since the images in ${file} were built. Run: drover setup`);
  }
  return setUp;
}
