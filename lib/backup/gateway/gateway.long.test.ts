import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { chownSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { createServer as createHttpServer, request } from "node:http";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { pipeline, Readable } from "node:stream";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { rcloneStep } from "../../../cli/backup/programs";
import { runStep } from "../../../cli/steps/step";
import { testCertificate } from "../../../templates/haproxy/test/certificate";
import { startAzurite } from "../../test/azurite";
import { cachedProgram, condaProgram } from "../../test/programs";
import { startS3 } from "../../test/s3";
import { Restic, type ResticOptions } from "../restic";
import { folderStorage } from "./folder-storage";
import { Gateway, type Storage } from "./gateway";
import { objectStorage } from "./object-storage";
import { sftpStorage } from "./sftp-storage";

const root = mkdtempSync(join(tmpdir(), "drover-gateway-"));
const [bin, files] = [join(root, "bin"), join(root, "files")];
const password = "correct horse";
const data = randomBytes(5 * 1024 ** 2);
let program: string;

beforeAll(async () => {
  await runStep(rcloneStep);
  // The slaves' release. Azurite rejects an empty access tier.
  program = await condaProgram("restic", "0.18");
  for (const folder of [bin, files]) mkdirSync(folder);
  writeFileSync(join(bin, "restic"), `#!/bin/sh\nexec '${program}' -o azure.access-tier=Hot "$@"\n`, { mode: 0o755 });
  // An SFTP server without the login, which test/cluster has.
  const unpack = 'cd "$(dirname "$0")"; apt-get download openssh-sftp-server; dpkg-deb --extract ./*.deb "$0"';
  const server = await cachedProgram("sftp-server", "usr/lib/openssh/sftp-server", (to) => ["sh", "-ec", unpack, to]);
  writeFileSync(join(bin, "ssh"), `#!/bin/sh\nexec '${server}'\n`, { mode: 0o755 });
  writeFileSync(join(files, "data"), data);
}, 900_000);
afterAll(() => rmSync(root, { recursive: true }));

const optionsOf = (location: string, variables: Record<string, string> = {}): ResticOptions => ({
  location,
  password,
  variables: { PATH: `${bin}${delimiter}${process.env.PATH}`, ...variables },
});

/** Serves a storage on a socket, as the SSH tunnel does. The restic that uses it has no credentials. */
async function serve(storage: Storage, mode: "read" | "append") {
  const gateway = new Gateway(storage, mode);
  const socketPath = join(mkdtempSync(join(root, "socket-")), "gateway");
  const server = createServer((socket) => gateway.accept(socket)).listen(socketPath);
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const env = { RESTIC_PASSWORD: password, RESTIC_REPOSITORY: `rest:http+unix://${socketPath}:/` };
  return {
    gateway,
    restic: (...args: string[]) =>
      promisify(execFile)(program, ["--no-cache", ...args], { env, signal: gateway.failed }),
    status: (method: string, path: string) =>
      new Promise((resolve, reject) => {
        request({ socketPath, method, path, agent: false }, (response) => resolve(response.resume().statusCode))
          .on("error", reject)
          .end(method === "POST" ? "content" : undefined);
      }),
  };
}

async function azure(): Promise<ResticOptions> {
  const pemFile = join(root, "server.pem");
  writeFileSync(pemFile, await testCertificate("drover.blob.azurite.test"));
  const azurite = await startAzurite(pemFile);
  // Both programs derive the host name from the account, so they reach Azurite through a proxy, which leads nowhere else.
  const proxy = createHttpServer().on("connect", (_request, client) => {
    client.write("HTTP/1.1 200 OK\r\n\r\n");
    pipeline(client, connect(azurite.port, "127.0.0.1"), client, () => {});
  });
  onTestFinished(() => azurite.stop().finally(() => proxy.close()));
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  return optionsOf(`azure:${azurite.container}:/volumes/prod`, {
    AZURE_ACCOUNT_NAME: azurite.account,
    AZURE_ACCOUNT_KEY: azurite.key,
    AZURE_ENDPOINT_SUFFIX: "azurite.test",
    HTTPS_PROXY: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
    SSL_CERT_FILE: pemFile,
  });
}

async function s3(): Promise<ResticOptions> {
  const server = await startS3({ region: "garage" });
  onTestFinished(() => server.stop());
  const { AWS_REGION: _region, ...keys } = server.variables;
  return optionsOf(`s3:${server.endpoint}/${server.bucket}/volumes/prod`, keys);
}

it.each([
  ["a folder", async () => optionsOf(join(root, "folder")), async (options: ResticOptions) => folderStorage(options)],
  ["SFTP", async () => optionsOf(`sftp:backup@server:${root}/sftp`), sftpStorage],
  ["S3 in a region that is not configured", s3, objectStorage],
  ["Azure Blob", azure, objectStorage],
])(
  "a restic without credentials backs up to and restores from %s",
  async (name, start, open) => {
    const options = await start();
    await new Restic(options).run(["init"]);
    const storage = await open(options);
    onTestFinished(() => storage.close());
    const { restic } = await serve(storage, "append");
    await restic("backup", files);
    expect((await restic("backup", "--json", files)).stdout).toContain('"files_unmodified":1');
    expect(await storage.list("locks")).toEqual([]);
    await new Restic(options).run(["check", "--no-lock", "--read-data"]);

    const target = join(root, `restored from ${name}`);
    await (await serve(storage, "read")).restic("restore", "--no-lock", "--target", target, "latest");
    expect(readFileSync(join(target, files, "data")).equals(data)).toBe(true);
  },
  900_000,
);

it("a slave can only add files, and its locks end with its connection", async () => {
  const options = optionsOf(join(root, "guarded"));
  for (const args of [["init"], ["backup", files]]) await new Restic(options).run(args);
  const storage = folderStorage(options);
  const [snapshot] = await storage.list("snapshots");
  const [existing, unused] = [`/snapshots/${snapshot?.name}`, "a".repeat(64)];
  const { gateway, status } = await serve(storage, "append");
  const refused = [
    ["DELETE", existing],
    ["POST", existing],
    ["POST", "/config"],
    ["POST", `/keys/${unused}`],
  ] as const;
  for (const [method, path] of refused) expect(await status(method, path)).toBe(403);
  expect(await status("GET", "/keys/../../folder/config")).toBe(404);
  expect(await (await serve(storage, "read")).status("POST", `/index/${unused}`)).toBe(403);
  expect(await storage.list("snapshots")).toEqual([snapshot]);

  expect(await status("POST", `/locks/${unused}`)).toBe(200);
  expect(await (await serve(storage, "append")).status("DELETE", `/locks/${unused}`)).toBe(403);
  await gateway.close();
  expect(await storage.list("locks")).toEqual([]);
});

it.runIf(process.getuid?.() === 0)("root writes a folder's files as its owner, who can then read them", async () => {
  const location = mkdtempSync(join(tmpdir(), "drover-owned-"));
  onTestFinished(() => rmSync(location, { recursive: true }));
  const user = { uid: 1234, gid: 1235 };
  chownSync(location, user.uid, user.gid);
  const name = "b".repeat(64);
  await folderStorage({ location, password, user }).write({ type: "data", name }, Readable.from([data]), data.length);
  for (const path of ["data/bb", `data/bb/${name}`]) expect(statSync(join(location, path))).toMatchObject(user);
  expect(process.geteuid?.()).toBe(0);
});
