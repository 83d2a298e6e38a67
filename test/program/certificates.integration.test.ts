import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { IngressCertificates } from "@drover/lib/ingress-certificates";
import { afterAll, expect, it } from "vitest";
import { testCertificate } from "../../templates/haproxy/test/certificate";
import { build, containers, shipped } from "./program";

const dir = mkdtempSync(join(tmpdir(), "given-"));
afterAll(() => rmSync(dir, { recursive: true }));

const withCertificate = (certificate: object) =>
  build("local", { ...shipped("local"), "drover:certificate": certificate });

/** A file with a certificate, and its key. */
async function given(name: string): Promise<{ file: string; key: string }> {
  const pem = await testCertificate(`${name}.example`);
  const start = pem.indexOf("-----BEGIN CERTIFICATE");
  const file = join(dir, `${name}.pem`);
  writeFileSync(file, pem.slice(start));
  return { file, key: pem.slice(0, start) };
}

it("route controllers get the given certificate, its key, and the ACME account", async () => {
  const { file, key } = await given("shop");
  const all = containers(await withCertificate({ file, key, acme: { email: "ops@shop.example", caFile: file } }));
  const contentOf = (service: string, name: string) =>
    all.get(`${service}-ops100`)?.uploads?.find((upload) => upload.file === name)?.content ?? "";
  const certificates = JSON.parse(contentOf("edge", "/certificates.json")) as IngressCertificates;
  expect(certificates.given[1]).toContain(key);
  expect(certificates.acme).toMatchObject({
    directory: "https://acme-v02.api.letsencrypt.org/directory",
    ca: expect.stringMatching(/^-----BEGIN CERTIFICATE/),
    zookeeper: "zk://10.77.0.10:2181,10.77.0.11:2181,10.77.0.12:2181/drover/certificates",
    hosts: expect.arrayContaining(["drover.localhost", "marathon.drover.localhost"]),
  });
  expect(contentOf("haproxy", "/usr/local/etc/haproxy/haproxy.cfg")).toContain("acme-challenge");
}, 120_000);

it("an unusable certificate is rejected without printing its key", async () => {
  const [one, other] = [await given("one"), await given("other")];
  const wrong: [object, RegExp][] = [
    [{ file: join(dir, "none.pem"), key: one.key }, /certificate\.file: ".*" is invalid; it must be a readable file/],
    [{ key: one.key }, /certificate\.file is required/],
    [{ file: one.file }, /certificate\.key is required; it must be a key in PEM/],
    [{ file: one.file, key: other.key }, /^[^-]*certificate\.key: "…" is invalid; it must be the key of/],
  ];
  for (const [certificate, message] of wrong) await expect(withCertificate(certificate)).rejects.toThrow(message);
}, 120_000);
