import { readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { isDeepStrictEqual } from "node:util";
import { imageFolders } from "../../components/apps/app-images";
import { declaredApps } from "../../components/apps/declared-apps";
import type { LocalSetUp } from "../../components/local-setup";
import type { Environment } from "../../stacks/environment";
import { tryExec } from "../host/exec";
import { imagesFile } from "../host/paths";
import { buildImages, referencesOf } from "../images/build";
import { appImage } from "../images/catalogue";
import { baseImage } from "./base-image";
import type { Step } from "./step";

const read = () => JSON.parse(readFileSync(imagesFile, "utf8")) as LocalSetUp;

/** The images of apps/ that an environment runs; `pulumi up` brings them to the cluster's registry. */
export function appImages(environment: Environment): Step {
  const recipes = imageFolders(declaredApps(environment)).map(appImage);
  return {
    name: "images of apps",
    limitMinutes: 12,
    async check() {
      if (recipes.length === 0) return true;
      const wanted = await referencesOf(recipes, baseImage);
      const { appImages } = read();
      if (!isDeepStrictEqual({ ...appImages, ...wanted }, appImages)) return false;
      return (await tryExec("docker", ["image", "inspect", "-f", "{{.Id}}", ...Object.values(wanted)])) !== undefined;
    },
    async apply(note) {
      const built = await buildImages(recipes, baseImage, note);
      const known = read();
      const content: LocalSetUp = { ...known, appImages: { ...known.appImages, ...built } };
      await writeFile(imagesFile, `${JSON.stringify(content, null, 2)}\n`);
    },
  };
}
