import type { Part } from "../images/part";
import type { Contents, DebianPackage } from "./contents";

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
