import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Spec, Validation } from "@cyclonedx/cyclonedx-library";
import { docker } from "@drover/lib/test/image";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { cycloneDx } from "../commands/sbom";
import { buildFolder } from "../images/build-folder";
import { bundle } from "../images/bundle";
import { bundledParts } from "../images/bundled-parts";
import { allImages } from "../images/catalogue";
import { parseParts } from "../images/part";
import { contentsOf } from "./contents";
import { licenceProblems } from "./licences";

const folder = mkdtempSync(join(tmpdir(), "sbom-"));
afterAll(() => rmSync(folder, { recursive: true }));

it("bundled npm packages, Kafka's jars and Mesos's libraries have allowed licences", async () => {
  const entries = Object.fromEntries(
    allImages().flatMap(({ name, program }) => (program ? [[name, program.entry]] : [])),
  );
  const files = await bundle(entries, folder);
  const purls = (name: string) => bundledParts(files[name] ?? []).map(({ purl }) => purl.split("@")[0]);
  expect(purls("console")).toEqual(expect.arrayContaining(["pkg:npm/ws", "pkg:npm/preact", "pkg:npm/%40xterm/xterm"]));
  expect(purls("marathon")).not.toContain("pkg:npm/preact");
  const bundled = bundledParts(Object.values(files).flat());
  expect(bundled.filter(({ text }) => !/copyright|licen[cs]e/i.test(text))).toEqual([]);
  const listed = ["apps/kafka/jars.parts", "services/mesos/linked.parts"].map((file) => readFileSync(file, "utf8"));
  const parts = [...bundled, ...listed.flatMap(parseParts)];
  expect(licenceProblems({ packages: [], parts })).toEqual([]);
}, 120_000);

it("an image's bill matches the CycloneDX schema, and forbidden licences are reported", async () => {
  const reference = `drover-test/sbom:${process.pid}`;
  writeFileSync(
    join(folder, "Dockerfile"),
    String.raw`FROM debian:trixie-slim
RUN cd /usr/share/doc && rm -rf apt && mkdir rar /var/lib/dpkg/status.d && echo 'License: shareware' > rar/copyright \
 && printf 'Package: rar\nStatus: install ok installed\nSection: non-free/utils\nVersion: 2:6+1\nArchitecture: all\nDebian-Release: 12\n' > /var/lib/dpkg/status.d/rar \
 && echo 'pkg:npm/%40a/b@1.0.0 sha256:${"0".repeat(64)} MIT AND SSPL-1.0' > some.parts \
 && echo 'pkg:generic/linked@1.2 - MIT' > linked.parts`,
  );
  await buildFolder(folder, reference, { timeoutMs: 60_000 });
  onTestFinished(async () => void (await docker("rmi", reference)));
  const contents = await contentsOf(reference);
  const bill = cycloneDx(contents);
  expect(await new Validation.JsonStrictValidator(Spec.Version.v1dot6).validate(bill)).toBeNull();
  for (const component of [
    { name: "libc6", purl: expect.stringContaining("distro=debian-13&upstream=glibc") },
    { name: "rar", version: "2:6+1", licenses: [{ license: { name: "shareware" } }] },
    { name: "rar", purl: expect.stringContaining("distro=debian-12") },
    { name: "linked", version: "1.2" },
    { group: "@a", name: "b", version: "1.0.0" },
  ]) {
    expect(JSON.parse(bill).components).toContainEqual(expect.objectContaining(component));
  }
  expect(licenceProblems(contents)).toEqual([
    expect.stringContaining("b@1.0.0 is under MIT AND SSPL-1.0"),
    expect.stringContaining("rar is from non-free/utils"),
    expect.stringMatching(/lacks the licences of .*\bapt\b/),
  ]);
}, 120_000);
