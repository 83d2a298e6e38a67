import { createHash, randomBytes } from "node:crypto";
import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { resticStep } from "../../cli/backup/programs";
import { execAsRoot } from "../../cli/host/root";
import { runStep } from "../../cli/steps/step";
import { listen } from "../http/server";
import { startS3 } from "../test/s3";
import { newBackupId, startOf } from "./backup-id";
import { archivesOf, type Backup } from "./contents";
import { FolderDestination } from "./folder";
import { Repository } from "./repository";
import { Restic } from "./restic";
import { breakingStream, sampleLabel, writeSample } from "./test/samples";

const root = mkdtempSync(join(tmpdir(), "drover-restic-"));
const password = "correct horse";
const megabyte = 1024 ** 2;
const data = randomBytes(2 * megabyte);
const original = join(root, "original");
const first = sampleLabel({ id: newBackupId(new Date(Date.now() - 60_000)) });

const at = (location: string, given = password) => new Repository({ location, password: given });

function filesIn(folder: string): string[] {
  const paths = readdirSync(folder, { recursive: true, encoding: "utf8" }).map((name) => join(folder, name));
  return paths.filter((path) => statSync(path).isFile()).sort();
}

const fingerprint = (folder: string) =>
  filesIn(folder).map((file) => `${file} ${createHash("sha256").update(readFileSync(file)).digest("hex")}`);

/** A copy of a repository with one backup. */
function copy(name: string): string {
  cpSync(original, join(root, name), { recursive: true });
  return join(root, name);
}

const largestPack = (folder: string) =>
  filesIn(join(folder, "data")).sort((a, b) => statSync(b).size - statSync(a).size)[0] ?? "";

async function hasData(backup: Backup, expected: Buffer): Promise<boolean> {
  const [archive] = archivesOf(backup.manifest);
  return archive !== undefined && (await buffer(backup.read(archive))).equals(expected);
}

beforeAll(async () => {
  await runStep(resticStep);
  await writeSample(at(original).destination(), data, first);
}, 600_000);
afterAll(() => rmSync(root, { recursive: true }));

it("reads a backup back without writing to the repository, whose files reveal nothing", async () => {
  const before = fingerprint(original);
  expect(await at(original).list()).toMatchObject([first]);
  const backup = await at(original).open(first.id);
  expect(backup).toMatchObject({ encrypted: true, definitions: { secretsKey: "the secrets key" } });
  expect(await hasData(backup, data)).toBe(true);
  await at(original).verify();
  expect(fingerprint(original)).toEqual(before);
  expect(filesIn(original).filter((file) => readFileSync(file).includes(data.subarray(0, 64)))).toEqual([]);
});

it("stores only the changes, in a real S3 server", async () => {
  const s3 = await startS3();
  onTestFinished(() => s3.stop());
  const repository = new Repository({ location: `s3:${s3.endpoint}/${s3.bucket}`, password, variables: s3.variables });
  const large = randomBytes(40 * megabyte);
  const full = await writeSample(repository.destination(), large);
  const longer = Buffer.concat([large, Buffer.from("one more row")]);
  const next = await writeSample(repository.destination(), longer);
  expect(full.addedBytes).toBeGreaterThanOrEqual(large.length);
  // Only the last chunk is new, and restic's chunks have at most 8 MB.
  expect(next.addedBytes).toBeLessThan(9 * megabyte);
  expect(await hasData(await repository.open(next.manifest.id), longer)).toBe(true);
});

it("reports a rejected login, instead of trying to create the repository", async () => {
  const methods: string[] = [];
  const server = await listen(
    ({ method = "" }, reply) => {
      methods.push(method);
      reply.writeHead(401).end();
    },
    0,
    "127.0.0.1",
  );
  onTestFinished(() => server.close(0));
  const location = `rest:http://127.0.0.1:${server.port}/backups`;
  await expect(writeSample(at(location).destination(), data)).rejects.toThrow(/^cannot open a repository at .*401/s);
  expect(methods).not.toContain("POST");
});

it("a wrong password fails and changes nothing", async () => {
  const before = fingerprint(original);
  const message = `wrong password for ${original}`;
  await expect(at(original, "wrong").open(first.id)).rejects.toThrow(message);
  await expect(writeSample(at(original, "wrong").destination(), data)).rejects.toThrow(message);
  expect(fingerprint(original)).toEqual(before);
});

describe("a damaged repository", () => {
  it("with a flipped bit fails verification and reading", async () => {
    const folder = copy("flipped");
    const pack = largestPack(folder);
    const bytes = readFileSync(pack);
    bytes.writeUInt8(bytes.readUInt8(1000) ^ 1, 1000);
    chmodSync(pack, 0o600);
    writeFileSync(pack, bytes);
    const message = `the repository ${folder} is damaged`;
    await expect(at(folder).verify()).rejects.toThrow(message);
    await expect(
      at(folder)
        .open(first.id)
        .then((backup) => backup.verify()),
    ).rejects.toThrow(message);
  });

  it.each([
    ["a pack", largestPack],
    ["its configuration", (folder: string) => join(folder, "config")],
  ])("without %s accepts no new backup and is not changed", async (name, fileOf) => {
    const folder = copy(name.replace(" ", "-"));
    rmSync(fileOf(folder));
    const before = fingerprint(folder);
    await expect(writeSample(at(folder).destination(), data)).rejects.toThrow(`the repository ${folder} is damaged`);
    expect(fingerprint(folder)).toEqual(before);
  });
});

it("a source that fails leaves no snapshot", async () => {
  const folder = copy("broken-source");
  const before = fingerprint(join(folder, "snapshots"));
  await expect(at(folder).destination().write(sampleLabel(), "x", breakingStream(data))).rejects.toThrow("broke");
  expect(fingerprint(join(folder, "snapshots"))).toEqual(before);
});

it("a full disk fails clearly, is freed again, and keeps the earlier backup", async () => {
  const disk = join(root, "disk");
  mkdirSync(disk);
  await execAsRoot("mount", ["-t", "tmpfs", "-o", "size=30m", "tmpfs", disk], { timeoutMs: 30_000 });
  onTestFinished(async () => void (await execAsRoot("umount", [disk], { timeoutMs: 30_000 })));
  const folder = copy("disk/repository");
  const before = filesIn(join(folder, "data"));
  const tooLarge = randomBytes(50 * megabyte);
  for (const destination of [at(folder).destination(), new FolderDestination(join(disk, "plain"))]) {
    await expect(writeSample(destination, tooLarge)).rejects.toThrow(/the disk of \S+ is full/);
    await destination.discard();
  }
  expect(readdirSync(disk)).toEqual(["repository"]);
  expect(filesIn(join(folder, "data"))).toEqual(before);
  expect(await at(folder).list()).toMatchObject([first]);
  expect(await hasData(await at(folder).open(first.id), data)).toBe(true);
});

it("retention deletes only this cluster's scheduled backups, and the remains of crashed ones", async () => {
  const folder = copy("retention");
  const repository = at(folder);
  const small = Buffer.from("small");
  const kept = [sampleLabel({ cluster: "c0" }), sampleLabel({ scheduled: false }), sampleLabel()];
  for (const label of kept) await writeSample(repository.destination(), small, label);
  const [crashed, running] = [sampleLabel({ id: newBackupId(new Date(0)) }), sampleLabel()];
  for (const label of [crashed, running]) await repository.destination().write(label, "x", Readable.from([small]));

  expect(await repository.applyRetention("c1", { last: 1 })).toEqual([first.id]);

  expect((await repository.list()).map(({ id }) => id).sort()).toEqual(kept.map(({ id }) => id).sort());
  const snapshots = await new Restic({ location: folder, password }).run(["snapshots", "--json"]);
  expect([first, crashed, running].map(({ id }) => snapshots.includes(id))).toEqual([false, false, true]);
  expect(statSync(largestPack(folder)).size).toBeLessThan(megabyte);
});

it("incomplete backups displace no complete one, and expire with the complete ones before them", async () => {
  const repository = at(copy("incomplete"));
  const add = async (secondsAgo: number, incomplete?: boolean) => {
    const label = sampleLabel({ id: newBackupId(new Date(startOf(first.id) + 60_000 - secondsAgo * 1000)) });
    await writeSample(repository.destination(), Buffer.from("small"), label, { incomplete });
    return label.id;
  };
  const incomplete = [await add(40, true), await add(30, true)];
  const complete = await add(20);
  expect(await repository.applyRetention("c1", { last: 2 })).toEqual([]);
  expect((await repository.applyRetention("c1", { last: 1 })).sort()).toEqual([first.id, ...incomplete]);
  expect(await repository.list()).toMatchObject([{ id: complete }]);
});

it("retention deletes nothing while a snapshot cannot be read", async () => {
  const folder = copy("unreadable");
  writeFileSync(join(folder, "snapshots", "a".repeat(64)), randomBytes(200));
  const before = fingerprint(folder);
  await expect(at(folder).applyRetention("c1", { last: 1 })).rejects.toThrow(/cannot read a snapshot|is damaged/);
  expect(fingerprint(folder)).toEqual(before);
});
