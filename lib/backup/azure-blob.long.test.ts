import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { buffer } from "node:stream/consumers";
import { afterAll, beforeAll, expect, it } from "vitest";
import { testCertificate } from "../../templates/haproxy/test/certificate";
import { startAzurite, type TestAzurite } from "../test/azurite";
import { condaProgram } from "../test/programs";
import { archivesOf } from "./contents";
import { Repository } from "./repository";
import { writeSample } from "./test/samples";

const folder = mkdtempSync(join(tmpdir(), "drover-azure-blob-"));
const domain = "azurite.test";
const data = randomBytes(2 * 1024 ** 2);

let azurite: TestAzurite;
let variables: Record<string, string>;

/** restic derives the host name from the account, so it reaches Azurite through a proxy, which leads nowhere else. */
const proxy = createServer().on("connect", (_request, client) => {
  client.write("HTTP/1.1 200 OK\r\n\r\n");
  pipeline(client, connect(azurite.port, "127.0.0.1"), client, () => {});
});

const repositoryAt = (location: string, more: Record<string, string> = {}) =>
  new Repository({ location: `azure:${location}`, password: "correct horse", variables: { ...variables, ...more } });

beforeAll(async () => {
  const pemFile = join(folder, "server.pem");
  writeFileSync(pemFile, await testCertificate(`drover.blob.${domain}`));
  azurite = await startAzurite(pemFile);
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  // The backup image's release, because Debian 12's knows only Azure's own endpoint. Azurite rejects an empty access tier.
  const restic = `#!/bin/sh\nexec '${await condaProgram("restic", "0.18")}' --option azure.access-tier=Hot "$@"\n`;
  writeFileSync(join(folder, "restic"), restic, { mode: 0o755 });
  variables = {
    PATH: folder,
    AZURE_ACCOUNT_NAME: azurite.account,
    AZURE_ACCOUNT_KEY: azurite.key,
    AZURE_ENDPOINT_SUFFIX: domain,
    HTTPS_PROXY: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
    SSL_CERT_FILE: pemFile,
  };
}, 900_000);
afterAll(async () => {
  proxy.close();
  await azurite?.stop();
  rmSync(folder, { recursive: true });
});

it.each([
  ["a path of a container", () => `${azurite.container}:/prod`],
  ["a container that does not exist yet", () => "absent:/"],
])("creates a repository in %s, and reads a backup back", async (_where, location) => {
  const repository = repositoryAt(location());
  const { manifest } = await writeSample(repository.destination(), data);
  expect((await repository.list()).map(({ id }) => id)).toEqual([manifest.id]);
  const backup = await repository.open(manifest.id);
  const contents = await Promise.all(archivesOf(manifest).map((archive) => buffer(backup.read(archive))));
  expect(contents.map((content) => content.equals(data))).toEqual([true]);
  await repository.verify();
});

it("reports a wrong key, instead of trying to create the repository", async () => {
  const repository = repositoryAt(`${azurite.container}:/other`, { AZURE_ACCOUNT_KEY: btoa("wrong") });
  await expect(writeSample(repository.destination(), data)).rejects.toThrow(
    /^cannot open a repository at azure:.*(403|Authorization)/s,
  );
});
