import { docFolder } from "../images/part";
import { summarize } from "../pulumi/recovery";
import type { Contents } from "./contents";

/** Licences that place no conditions on the other software in an image. A compound expression is listed exactly as its package writes it. */
const allowed = new Set([
  "0BSD",
  "Apache-2.0",
  "BSD-2-Clause",
  "BSD-3-Clause",
  "BSL-1.0",
  "CC0-1.0 OR BSD-2-Clause",
  // Libraries of Cassandra and HDFS. Their sources are on Maven Central, as these licences require.
  "EPL-1.0",
  "EPL-2.0",
  "ISC",
  "MIT",
  "MIT-0",
  "Unlicense",
]);

/** Upstream links it into libmesos.so, whose complete source is public. services/mesos/NOTICE credits it. */
const exceptions = new Set(["pkg:generic/libseccomp@2.3.3"]);

/** The licence problems of redistributing an image. Packages from Debian's main archive are trusted. */
export function licenceProblems({ packages, parts }: Pick<Contents, "packages" | "parts">): string[] {
  const bare = [...new Set(packages.filter(({ licences }) => !licences).map(({ name }) => name))];
  return [
    ...parts
      .filter(({ purl, licence }) => !allowed.has(licence) && !exceptions.has(purl))
      .map(
        ({ purl, licence }) => `${purl} is under ${licence}. Remove it, or allow the licence in cli/sbom/licences.ts`,
      ),
    ...packages
      .filter(({ section }) => section.includes("/"))
      .map(({ name, section }) => `${name} is from ${section}, not from Debian's main archive. Remove it.`),
    ...(bare.length > 0
      ? [
          `${docFolder} lacks the licences of ${summarize(bare)}. Remove this image and its Debian base image with \`docker rmi\`, then run \`drover sbom\` to rebuild them.`,
        ]
      : []),
  ];
}
