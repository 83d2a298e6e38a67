import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Command } from "commander";
import { examples, exitCodes, exitsWith } from "../command-line";
import { stateDir } from "../host/paths";
import { buildImages } from "../images/build";
import { allImages } from "../images/catalogue";
import type { Part } from "../images/part";
import { type Contents, contentsOf, type DebianPackage } from "../sbom/contents";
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

function hashes(hash: string) {
  if (hash === "-") return undefined;
  const [algorithm = "", content] = hash.split(":");
  return [{ alg: algorithm.replace("sha", "SHA-"), content }];
}

function ofPart({ purl, hash, licence }: Part) {
  const [, group, name, version] = /^pkg:\w+\/(?:(.+)\/)?(.+)@(.+)$/.exec(decodeURIComponent(purl)) ?? [];
  return { type: "library", group, name, version, purl, hashes: hashes(hash), licenses: [{ expression: licence }] };
}

/** Debian's licence names are not SPDX identifiers, so they are listed as free text. */
function ofPackage({ name, version, architecture, source, licences = [] }: DebianPackage, release: string) {
  const qualifiers = new URLSearchParams({ arch: architecture, distro: `debian-${release}`, upstream: source });
  const purl = `pkg:deb/debian/${encodeURIComponent(name)}@${encodeURIComponent(version)}?${qualifiers}`;
  return { type: "library", name, version, purl, licenses: licences.map((name) => ({ license: { name } })) };
}

/** An image's bill of materials in CycloneDX 1.6. It has no timestamp, so equal images have equal bills. */
export function cycloneDx({ reference, id, release, packages, parts }: Contents): string {
  const [name, version] = reference.split(":");
  const all = [...packages.map((one) => ofPackage(one, one.release ?? release)), ...parts.map(ofPart)];
  const once = new Map(all.map((component) => [component.purl, { "bom-ref": component.purl, ...component }]));
  const bill = {
    bomFormat: "CycloneDX",
    specVersion: "1.6",
    version: 1,
    metadata: { component: { type: "container", name, version, hashes: hashes(id) } },
    components: [{ type: "operating-system", name: "debian", version: release }, ...once.values()],
  };
  return `${JSON.stringify(bill, null, 2)}\n`;
}
