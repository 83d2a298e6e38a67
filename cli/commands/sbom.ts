import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Command } from "commander";
import { examples, exitCodes, exitsWith } from "../command-line";
import { stateDir } from "../host/paths";
import { buildImages } from "../images/build";
import { allImages } from "../images/catalogue";
import { contentsOf } from "../sbom/contents";
import { cycloneDx } from "../sbom/cyclonedx";
import { licenceProblems } from "../sbom/licences";
import { dockerEngine } from "../steps/docker-engine";
import { runStep } from "../steps/step";
import { say } from "../terminal/progress";

export function addSbom(drover: Command): void {
  drover
    .command("sbom")
    .description(
      "Write each image's software bill of materials to `.drover/sbom/` in CycloneDX format. Fails if a licence is not allowed or its text is missing.",
    )
    .argument("[images...]", "default: all; missing images are built")
    .addHelpText("after", examples("sbom", "sbom marathon kafka"))
    .action(exitsWith(sbom));
}

async function sbom(names: string[]): Promise<number> {
  const known = allImages().map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown) throw new Error(`unknown image ${unknown}; choose from ${known.join(", ")}`);
  await runStep(dockerEngine);
  const specs = allImages().filter(({ name }) => names.length === 0 || names.includes(name));
  const folder = join(stateDir, "sbom");
  await mkdir(folder, { recursive: true });
  const problems: string[] = [];
  for (const [name, reference] of Object.entries(await buildImages(specs, say))) {
    const contents = await contentsOf(reference);
    const file = join(folder, `${name}.cdx.json`);
    await writeFile(file, cycloneDx(contents));
    process.stdout.write(`${file}\n`);
    problems.push(...licenceProblems(contents).map((problem) => `${name}: ${problem}\n`));
  }
  process.stderr.write(problems.join(""));
  return problems.length > 0 ? exitCodes.failed : 0;
}
