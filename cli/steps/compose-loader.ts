import { existsSync } from "node:fs";
import { mkdir, rename } from "node:fs/promises";
import { loaderPath } from "@drover/lib/compose/load";
import { buildComposeLoader } from "../../offline/go";
import { exclusively } from "../host/mutex";
import { cacheDir } from "../host/paths";
import { buildHost } from "./build-host";
import type { SetUpStep } from "./step";

/** The program that reads Compose files. Only commands that meet such a file install it. */
export const composeLoader: SetUpStep = {
  name: "Compose reader",
  limitMinutes: 15,
  check: async () => existsSync(loaderPath()),
  apply: (note) =>
    exclusively("the Compose reader", note, async () => {
      const path = loaderPath();
      if (existsSync(path)) return;
      await mkdir(cacheDir, { recursive: true });
      await buildComposeLoader(buildHost(note), `${path}.half`);
      await rename(`${path}.half`, path);
    }),
};
