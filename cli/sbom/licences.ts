import { docFolder } from "../images/part";
import { summarize } from "../pulumi/recovery";
import type { Contents } from "./contents";

/** Licences that require at most attribution. A compound expression is listed exactly as its package writes it. */
const allowed = new Set([
  "0BSD",
  "Apache-2.0",
  "BSD-2-Clause",
  "BSD-3-Clause",
  "CC0-1.0 OR BSD-2-Clause",
  "ISC",
  "MIT",
  "Unlicense",
]);

/** The licence problems of redistributing an image. Packages from Debian's main archive are trusted. */
export function licenceProblems({ packages, parts }: Pick<Contents, "packages" | "parts">): string[] {
  const bare = [...new Set(packages.filter(({ licences }) => !licences).map(({ name }) => name))];
  return [
    ...parts
      .filter(({ licence }) => !allowed.has(licence))
      .map(
        ({ purl, licence }) => `${purl} is under ${licence}. Remove it, or allow the licence in cli/sbom/licences.ts`,
      ),
    ...packages
      .filter(({ section }) => section.includes("/"))
      .map(({ name, section }) => `${name} is from ${section}, not from Debian's main archive. Remove it.`),
    ...(bare.length > 0
      ? [
          `${docFolder} lacks the licences of ${summarize(bare)}. Remove this image and debian:bookworm-slim with \`docker rmi\`, then run \`drover sbom\` to rebuild them.`,
        ]
      : []),
  ];
}
