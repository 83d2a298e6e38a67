import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { appFolder } from "../../components/apps/app-folder";
import { imageNames, optionalImageNames } from "../../stacks/settings/services";
import { shipped, type Target } from "../compile/compile";
import { bundlesDir, isCheckout, packageRoot, root } from "../host/paths";
import type { FetchedFile } from "./fetched-file";
import { mesosLibrary } from "./mesos-library";
import { nodeBinary } from "./node-binary";

/** An image that Drover builds. Its tag on the host is `drover/<name>:<digest of the build inputs>`. */
export interface ImageSpec {
  /** The folder's name, and the key in images.json. */
  name: string;
  /** The folder that the build context is copied from. */
  folder: string;
  /** A TypeScript program, which is added to the context as `<name>.cjs`. */
  program?: Target;
  /** A downloaded file that is added to the context. */
  fetched?: FetchedFile;
  /** An extra tag on the machines, for app definitions. The host does not get it, where it could hide a user's image. */
  tag?: string;
  /** Whether it is in the image store that machines on Docker start with. */
  stored: boolean;
  /** An example that is built and stored only after the project has requested it. */
  onDemand?: boolean;
  /** The folder may be the user's, whose file modes are deliberate. Drover's own get those of umask 022. */
  keepsModes?: boolean;
}

/** An image of the package's own. */
function own(parent: "images" | "services" | "apps", name: string): ImageSpec {
  const program = shipped(`image-${name}`, join(parent, name, "main.ts"), true);
  const hasProgram = existsSync(isCheckout ? program.entry : `${program.output}.cjs`);
  return { name, folder: join(packageRoot, parent, name), ...(hasProgram && { program }), stored: true };
}

/** What a machine on Docker boots. */
export const machine: ImageSpec = { ...own("images", "machine"), stored: false };

/** The Mesos master and agent. */
export const mesos: ImageSpec = { ...own("services", "mesos"), fetched: mesosLibrary };

function serviceImage(name: string): ImageSpec {
  if (name === mesos.name) return mesos;
  const service = own("services", name);
  return service.program ? { ...service, fetched: nodeBinary } : own("images", name);
}

/** Every image that set-up can build. */
export const catalogue: readonly ImageSpec[] = [
  machine,
  ...imageNames.map(serviceImage),
  ...optionalImageNames.map((name) => ({ ...serviceImage(name), stored: false })),
  { ...own("apps", "demo-nginx"), tag: "nginx:latest" },
  { ...own("apps", "postgis"), tag: "postgis:15-3.3", onDemand: true },
];

/** The on-demand examples whose tag these definitions use. */
export function examplesUsedIn(definitions: unknown): ImageSpec[] {
  const text = JSON.stringify(definitions);
  return catalogue.filter(({ onDemand, tag }) => onDemand && text.includes(JSON.stringify(tag)));
}

/** Adds Node.js to the context of a Dockerfile that copies it and has none of its own. */
function withNode(spec: ImageSpec): ImageSpec {
  const dockerfile = join(spec.folder, "Dockerfile");
  const copiesNode = existsSync(dockerfile) && /^COPY node /m.test(readFileSync(dockerfile, "utf8"));
  return copiesNode && !existsSync(join(spec.folder, "node")) ? { ...spec, fetched: nodeBinary } : spec;
}

/** The image of an app: from the project's apps/, or else from the package's examples. */
export function appImage(name: string): ImageSpec {
  const folder = appFolder(name) ?? join(root, "apps", name);
  const keepsModes = folder === join(root, "apps", name) && !catalogue.some((spec) => spec.folder === folder);
  if (folder === join(packageRoot, "apps", name)) return withNode({ ...own("apps", name), stored: false, keepsModes });
  const entry = join(folder, "main.ts");
  const program: Target = { entry, output: join(bundlesDir, name), base: root, isStandalone: true };
  return withNode({ name, folder, ...(existsSync(entry) && { program }), stored: false, keepsModes });
}

/** The catalogue and the images of all other apps. */
export function allImages(): ImageSpec[] {
  const folders = [packageRoot, root].map((base) => join(base, "apps")).filter((folder) => existsSync(folder));
  const apps = new Set(folders.flatMap((folder) => readdirSync(folder)).filter((name) => appFolder(name)));
  return [...catalogue, ...[...apps].filter((app) => !catalogue.some(({ name }) => name === app)).map(appImage)];
}
