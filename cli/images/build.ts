import { existsSync } from "node:fs";
import { appendFile, chmod, cp, link, mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { type ExecOptions, exec, tryExec } from "../host/exec";
import { root, stateDir } from "../host/paths";
import { bundle } from "./bundle";
import { bundledParts } from "./bundled-parts";
import type { ImageRecipe } from "./catalogue";
import { digestOf, filesBelow } from "./digest";
import { docFolder, renderParts } from "./part";

const bundles = join(stateDir, "bundles", "images");

/** What this computer trusts, a proxy's own authority among them: package managers in a build may have to, too. */
const trusted = "/etc/ssl/certs/ca-certificates.crt";

/** What the Dockerfile may copy. */
function contextFiles({ folder }: ImageRecipe): string[] {
  return filesBelow(folder).filter((file) => !/\.(ts|md)$|\/(test|page)\//.test(file.slice(folder.length)));
}

/** What tells of the npm packages in a bundle: their list, and their licences. */
const credits = (name: string) => ({ parts: join(bundles, `${name}.parts`), texts: join(bundles, `${name}.licences`) });

/** The reference that a recipe's image has for its present content. */
function reference(recipe: ImageRecipe, baseId: string): string {
  const files = [
    ...contextFiles(recipe),
    ...(recipe.entry ? [join(bundles, `${recipe.name}.cjs`), credits(recipe.name).parts] : []),
  ];
  const digest = digestOf(root, files, [baseId, recipe.fetched?.part.hash ?? ""]);
  return `drover/${recipe.name}:${digest}`;
}

/** Copies a recipe's files, its bundle and what it has fetched into a fresh build context. */
async function stage(recipe: ImageRecipe, note: (text: string) => void): Promise<string> {
  const fetched = await recipe.fetched?.fetch(note);
  const context = await mkdtemp(join(tmpdir(), "drover-image-"));
  for (const file of contextFiles(recipe)) await cp(file, join(context, relative(recipe.folder, file)));
  if (existsSync(trusted)) await cp(trusted, join(context, "ca.crt"));
  if (recipe.entry) await cp(join(bundles, `${recipe.name}.cjs`), join(context, `${recipe.name}.cjs`));
  if (recipe.fetched && fetched) {
    const target = join(context, recipe.fetched.name);
    await link(fetched, target).catch(() => cp(fetched, target));
    await chmod(target, 0o755);
  }
  if (recipe.entry || recipe.fetched) await stageCredits(recipe, context);
  return context;
}

/** Adds a last layer with the list and the licences of what was put into the context, so that no Dockerfile can forget it. */
async function stageCredits({ name, entry, fetched }: ImageRecipe, context: string): Promise<void> {
  const folder = join(context, "credits");
  await mkdir(folder);
  if (entry) await cp(credits(name).parts, join(folder, "npm.parts"));
  if (entry) await cp(credits(name).texts, join(folder, "npm.licences"));
  if (fetched) await writeFile(join(folder, `${fetched.name}.parts`), renderParts([fetched.part]));
  if (fetched?.licenceFile) await cp(fetched.licenceFile, join(folder, `${fetched.name}.licences`));
  await appendFile(join(context, "Dockerfile"), `\nCOPY credits ${docFolder}\n`);
}

/**
 * Settings of `docker build`: by BuildKit where its client is there, since newer engines have nothing else; in the engine
 * itself, which has the base image. Older distributions come without that client.
 */
export function builderSettings(hasBuildx: boolean): Record<string, string> {
  if (!hasBuildx) return { DOCKER_BUILDKIT: "0" };
  return { DOCKER_BUILDKIT: "1", BUILDX_BUILDER: "default", BUILDX_NO_DEFAULT_ATTESTATIONS: "1" };
}

/** Builds a folder with a Dockerfile on this computer's engine. */
export async function buildFolder(
  folder: string,
  ref: string,
  options: Pick<ExecOptions, "limitMs" | "onLine">,
): Promise<void> {
  const hasBuildx = (await tryExec("docker", ["buildx", "version"])) !== undefined;
  const env = builderSettings(hasBuildx);
  await exec("docker", ["build", "--network", "host", "-t", ref, folder], { ...options, env }).catch((error: Error) => {
    if (hasBuildx || !/buildx|legacy builder/i.test(error.message)) throw error;
    throw new Error(`${error.message}\nWhere Docker has no old builder any more, install the package docker-buildx.`);
  });
}

async function buildOne(recipe: ImageRecipe, ref: string, note: (text: string) => void): Promise<void> {
  const context = await stage(recipe, note);
  try {
    await buildFolder(context, ref, { limitMs: 600_000 });
  } finally {
    await rm(context, { recursive: true, force: true });
  }
}

/** The reference of each image by name. A tag is the digest of what its image is made from, so that Pulumi sees a change. */
export async function referencesOf(catalogue: readonly ImageRecipe[], base: string): Promise<Record<string, string>> {
  const baseId = (await exec("docker", ["image", "inspect", "-f", "{{.Id}}", base], { limitMs: 10_000 })).trim();
  const services = catalogue.filter((recipe) => recipe.entry !== undefined);
  await mkdir(bundles, { recursive: true });
  const bundled = await bundle(Object.fromEntries(services.map(({ name, entry = "" }) => [name, entry])), bundles);
  for (const [name, files] of Object.entries(bundled)) {
    const parts = bundledParts(files);
    await writeFile(credits(name).parts, renderParts(parts));
    await writeFile(credits(name).texts, parts.map(({ purl, text }) => `==== ${purl}\n\n${text}\n`).join("\n"));
  }
  return Object.fromEntries(catalogue.map((recipe) => [recipe.name, reference(recipe, baseId)]));
}

/** Builds every image whose content has changed, and gives the reference of each by name. */
export async function buildImages(
  catalogue: readonly ImageRecipe[],
  base: string,
  note: (text: string) => void,
): Promise<Record<string, string>> {
  const references = await referencesOf(catalogue, base);
  const buildInTurn = async (recipes: readonly ImageRecipe[]) => {
    for (const recipe of recipes) {
      if (!existsSync(join(recipe.folder, "Dockerfile"))) throw new Error(`${recipe.folder} has no Dockerfile`);
      const ref = references[recipe.name] ?? "";
      if ((await tryExec("docker", ["image", "inspect", "-f", "{{.Id}}", ref])) !== undefined) continue;
      note(`building ${recipe.name}`);
      await buildOne(recipe, ref, note);
    }
  };
  // Side by side, since packages are installed on one core. Those that copy the same file take turns, to share its layer.
  const files = [...new Set(catalogue.map(({ fetched }) => fetched))];
  await Promise.all(files.map((file) => buildInTurn(catalogue.filter(({ fetched }) => fetched === file))));
  return references;
}
