import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { writeAtomically } from "../compile/stamp";
import { tryExec } from "../host/exec";
import { exclusively } from "../host/mutex";
import { cacheDir, stateDir } from "../host/paths";
import { digestOf } from "./digest";
import { storeCreatedAt } from "./store";

// Projects with the same images share one store. Each records which store it uses, and the last to leave removes it.

interface Claim {
  project: string;
  store: string;
}

const folder = join(cacheDir, "image-stores");

function claims(): (Claim & { file: string })[] {
  mkdirSync(folder, { recursive: true });
  const files = readdirSync(folder).filter((name) => name.endsWith(".json"));
  return files
    .map((name) => join(folder, name))
    .map((file) => ({ file, ...(JSON.parse(readFileSync(file, "utf8")) as Claim) }));
}

const locked = (work: () => Promise<void>) => exclusively("the list of image stores", () => {}, work);

/** Protects a store from removal by other projects. */
export function claimStore(store: string): Promise<void> {
  const file = join(folder, `${digestOf("", [], [stateDir, store])}.json`);
  return locked(async () => writeAtomically(file, JSON.stringify({ project: stateDir, store } satisfies Claim)));
}

/**
 * Drops this project's claims on other stores and the claims of deleted projects, and removes stores without claims.
 * Running machines are not affected: their cluster has its own hard links.
 */
export function releaseOtherStores(current: string): Promise<void> {
  return locked(async () => {
    const all = claims();
    const kept = all.filter(({ project, store }) => (project === stateDir ? store === current : existsSync(project)));
    const remove = async (store: string) => {
      if (kept.some((claim) => claim.store === store)) return true;
      await tryExec("docker", ["volume", "rm", store], 60_000);
      return (await storeCreatedAt(store)) === undefined;
    };
    for (const claim of all) if (!kept.includes(claim) && (await remove(claim.store))) rmSync(claim.file);
    // Releases up to 0.2.0 labelled a store with the checkout that created it.
    const labelled = await tryExec("docker", [
      ...["volume", "ls", "-q", "--filter", `label=drover.clone=${stateDir}`],
      ...["--filter", "label=drover.cache=image-store"],
    ]);
    for (const store of labelled?.split("\n").filter(Boolean) ?? []) await remove(store);
  });
}
