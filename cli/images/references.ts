import { readFileSync } from "node:fs";
import { compile } from "../compile/compile";
import { patchDate } from "../host/versions";
import type { ImageRecipe } from "./catalogue";
import { digestOf, filesBelow } from "./digest";

/** The files that a recipe's Dockerfile may copy. */
export function contextFiles({ folder }: ImageRecipe): string[] {
  return filesBelow(folder).filter((file) => !/\.(ts|md)$|\/(test|page)\//.test(file.slice(folder.length)));
}

/** The tag is a digest of the recipe and the patch date. It must not depend on the host, its Docker engine or any path. */
async function referenceOf(recipe: ImageRecipe): Promise<string> {
  const compiled = recipe.program && (await compile(recipe.program));
  const program = compiled ? [compiled.code, compiled.parts].map((file) => readFileSync(file)) : [];
  const facts = [...program, recipe.fetched?.part.hash ?? "", patchDate];
  return `drover/${recipe.name}:${digestOf(recipe.folder, contextFiles(recipe), facts)}`;
}

/** The reference of each image by name. This builds nothing and needs no Docker. */
export async function referencesOf(recipes: readonly ImageRecipe[]): Promise<Record<string, string>> {
  return Object.fromEntries(await Promise.all(recipes.map(async (recipe) => [recipe.name, await referenceOf(recipe)])));
}
