import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../host/paths";
import type { Part } from "./part";

interface Manifest {
  name: string;
  version: string;
  license?: string;
  /** As older packages say it. */
  licenses?: { type: string }[];
}

const read = (...path: string[]) => readFileSync(join(root, ...path), "utf8");

/** The npm packages that the files of a bundle are from, each with what it says of its licence. */
export function bundledParts(files: readonly string[]): (Part & { text: string })[] {
  const { packages } = JSON.parse(read("package-lock.json")) as { packages: Record<string, { integrity?: string }> };
  const folders = files.flatMap((file) => /(?:node_modules\/(?:@[^/]+\/)?[^/]+\/)+/.exec(file)?.[0].slice(0, -1) ?? []);
  return [...new Set(folders)].sort().map((folder) => {
    const { name, version, license, licenses } = JSON.parse(read(folder, "package.json")) as Manifest;
    const [algorithm, digest] = packages[folder]?.integrity?.split("-") ?? [];
    if (!digest) throw new Error(`package-lock.json has no checksum of ${folder}: install it from a registry`);
    const names = readdirSync(join(root, folder)).sort();
    const own = names.filter((file) => /^(licen[cs]e|copying|notice)\b/i.test(file));
    const texts = own.length > 0 ? own : names.filter((file) => /^readme/i.test(file));
    return {
      purl: `pkg:npm/${name.replace("@", "%40")}@${version}`,
      hash: `${algorithm}:${Buffer.from(digest, "base64").toString("hex")}`,
      licence: license ?? licenses?.map(({ type }) => type).join(" OR ") ?? "NOASSERTION",
      text: texts.map((file) => read(folder, file)).join("\n"),
    };
  });
}
