import { docFolder } from "../images/part";
import { summarize } from "../pulumi/recovery";
import type { Contents } from "./contents";

/** They ask no more than that their text goes along. A choice or a sum of licences is listed as its package writes it. */
const allowed = new Set([
  "0BSD",
  "Apache-2.0",
  "BSD-2-Clause",
  "BSD-3-Clause",
  "CC0-1.0 OR BSD-2-Clause",
  "ISC",
  "MIT",
]);

/** What stands against passing an image on. For the licences in its main archive Debian's word is taken. */
export function licenceProblems({ packages, parts }: Pick<Contents, "packages" | "parts">): string[] {
  const bare = [...new Set(packages.filter(({ licences }) => !licences).map(({ name }) => name))];
  return [
    ...parts
      .filter(({ licence }) => !allowed.has(licence))
      .map(({ purl, licence }) => `${purl} is under ${licence}: do without it, or allow that in cli/sbom/licences.ts`),
    ...packages
      .filter(({ section }) => section.includes("/"))
      .map(({ name, section }) => `${name} is from ${section}, not from Debian's main archive: do without it`),
    ...(bare.length > 0
      ? [
          `${docFolder} lacks the licences of ${summarize(bare)}: run \`docker rmi debian:bookworm-slim\`, then \`drover sbom\` to rebuild the images`,
        ]
      : []),
  ];
}
