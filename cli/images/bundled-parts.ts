import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../host/paths";
import type { Part } from "./part";

interface Manifest {
  name: string;
  version: string;
  license?: string;
  /** The deprecated form. */
  licenses?: { type: string }[];
}

/** The npm packages of a bundle's files, each with its licence text. */
export function bundledParts(files: readonly string[], base: string = packageRoot): (Part & { text: string })[] {
  const read = (...path: string[]) => readFileSync(join(base, ...path), "utf8");
  const { packages } = JSON.parse(read("package-lock.json")) as { packages: Record<string, { integrity?: string }> };
  const folders = files.flatMap((file) => /(?:node_modules\/(?:@[^/]+\/)?[^/]+\/)+/.exec(file)?.[0].slice(0, -1) ?? []);
  return [...new Set(folders)].sort().map((folder) => {
    const { name, version, license, licenses } = JSON.parse(read(folder, "package.json")) as Manifest;
    const [algorithm, digest] = packages[folder]?.integrity?.split("-") ?? [];
    if (!digest) throw new Error(`package-lock.json has no checksum of ${folder}: install it from a registry`);
    const names = readdirSync(join(base, folder)).sort();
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
