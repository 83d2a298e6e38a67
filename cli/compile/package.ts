// Compiles everything in dist/. cli/prepare.cjs runs this before the package is packed.
import { allImages } from "../images/catalogue";
import { cloudSdkTargets } from "../init/clouds";
import { compile } from "./compile";
import { commandTarget, dockerPluginTarget, libraryTargets, providerTarget, pulumiTargets } from "./targets";
import { compileTypes } from "./types";

async function compilePackage(): Promise<void> {
  const programs = allImages().flatMap(({ program }) => program ?? []);
  const targets = [
    commandTarget,
    providerTarget,
    dockerPluginTarget,
    ...cloudSdkTargets,
    ...libraryTargets,
    ...pulumiTargets,
    ...programs,
  ];
  await Promise.all(targets.map(compile));
  compileTypes(libraryTargets.map(({ entry }) => entry));
}

compilePackage().catch((error: Error) => {
  process.stderr.write(`error: cannot compile the package: ${error.message}\n`);
  process.exitCode = 1;
});
