import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { imageNames } from "../../stacks/settings/services";
import { root } from "../host/paths";
import type { FetchedFile } from "./fetched-file";
import { mesosLibrary } from "./mesos-library";
import { nodeBinary } from "./node-binary";

/** An image that is built here: its folder, and the bundle that goes into it when it runs a service of ours. */
export interface ImageRecipe {
  /** Short name: the folder's name, the key in images.json. */
  name: string;
  /** Has the Dockerfile and what it copies; TypeScript, tests and pages in it stay out of the build context. */
  folder: string;
  /** Entry point of the TypeScript service; staged as `<name>.cjs`. */
  entry?: string;
  /** What the Dockerfile copies besides. */
  fetched?: FetchedFile;
  /**
   * What an app definition calls it, on the machines. This computer knows it as `drover/<name>:<digest of its content>`
   * like all others, so that an image of the user's own is not replaced.
   */
  tag?: string;
  /** Goes into the image store that every machine starts with. */
  stored: boolean;
}

/** Third-party software. */
const image = (name: string): ImageRecipe => ({ name, folder: join(root, "images", name), stored: true });

/** A service of Drover's own: its program and its Dockerfile are in one folder. */
const service = (name: string): ImageRecipe => {
  const folder = join(root, "services", name);
  return { name, folder, entry: join(folder, "main.ts"), fetched: nodeBinary, stored: true };
};

const hasProgram = (name: string) => existsSync(join(root, "services", name, "main.ts"));

/** Master and agent. */
export const mesos: ImageRecipe = { ...image("mesos"), folder: join(root, "services", "mesos"), fetched: mesosLibrary };

/** Every image that set-up builds. */
export const catalogue: readonly ImageRecipe[] = [
  { ...image("machine"), stored: false },
  ...imageNames.map((name) => (name === mesos.name ? mesos : hasProgram(name) ? service(name) : image(name))),
  { name: "demo-nginx", folder: join(root, "apps", "demo-nginx"), tag: "nginx:latest", stored: true },
  { name: "postgis", folder: join(root, "apps", "postgis"), tag: "postgis:15-3.3", stored: true },
];

export const appsFolder = join(root, "apps");

/** What a folder of apps/ makes, for the cluster's registry; its program is bundled where it has one. */
export function appImage(name: string): ImageRecipe {
  const folder = join(appsFolder, name);
  const program = join(folder, "main.ts");
  return { name, folder, ...(existsSync(program) && { entry: program }), stored: false };
}

/** Those that set-up builds, and those of all other apps. */
export function allImages(): ImageRecipe[] {
  const apps = readdirSync(appsFolder).filter((name) => existsSync(join(appsFolder, name, "Dockerfile")));
  return [...catalogue, ...apps.filter((app) => !catalogue.some(({ name }) => name === app)).map(appImage)];
}
