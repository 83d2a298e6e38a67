/**
 * Third-party software in an image that does not come from a Debian package.
 * Images list their own parts, because a scanner would miss bundled npm packages and copied libraries.
 */
export interface Part {
  /** Its package URL: `pkg:npm/ws@8.18.0`. */
  purl: string;
  /** The published package's checksum in hexadecimal: `sha256:…` or `sha512:…`. It is `-` for code linked into another part. */
  hash: string;
  /** An SPDX expression. */
  licence: string;
}

/** Where images keep licences and `*.parts` files. */
export const docFolder = "/usr/share/doc";

/** Renders a `*.parts` file. It has one line per part, so that a Dockerfile can read it too. */
export function renderParts(parts: readonly Part[]): string {
  return parts.map(({ purl, hash, licence }) => `${purl} ${hash} ${licence}\n`).join("");
}

/** @throws Error that quotes a malformed line */
export function parseParts(text: string): Part[] {
  return text
    .split("\n")
    .filter(Boolean)
    .map((line) => {
      const [, purl, hash, licence] = /^(pkg:\S+@\S+) (sha(?:256|512):[0-9a-f]+|-) (.+)$/.exec(line) ?? [];
      if (purl && hash && licence) return { purl, hash, licence };
      throw new Error(
        `invalid line in a *.parts file: "${line}". Expected a package URL with a version, a hash and a licence.`,
      );
    });
}
