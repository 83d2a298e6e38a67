import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { readSharedVolume } from "@drover/lib/backup/shared-volume";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { restoreSharedVolume } from "../../../cli/restore/shared-volume";
import { brickFolder, storageNames, volumeOptions } from "../../../components/storage/gluster-options";
import { environmentOf } from "../../../stacks/environment";
import { glusterServer, storageTls } from "../../../templates/storage/glusterd";
import { sharedVolumeClient } from "../../../templates/storage/shared-volume";
import { ensure, until } from "../../../test/cluster/support/until";
import { createCertificateAuthority, issueMemberCertificate } from "../pki/certificates";
import { Machines } from "../test/machines";
import { type GlusterVolumeInputs, glusterVolume } from "./gluster-volume";

const [server, client, stranger] = [1, 2, 3];
vi.setConfig({ testTimeout: 120_000 });

const folder = mkdtempSync(join(tmpdir(), "drover-volume-"));
let machines: Machines;

type Authority = Awaited<ReturnType<typeof createCertificateAuthority>>;
let other: Authority;

/** The parts of a machine that has a certificate of one CA, and trusts only that CA. */
async function partsOf(number: number, by: Authority) {
  const certificate = await issueMemberCertificate(by, storageNames[number === server ? "server" : "client"]);
  const role = number === server ? glusterServer(true) : sharedVolumeClient([machines.address(server)], true);
  return [storageTls({ ...certificate, authority: by.caCertificate }), role];
}

const boot = async (number: number, by: Authority) => machines.boot(number, await partsOf(number, by));
const certify = async (number: number, by: Authority) => machines.reconfigure(number, await partsOf(number, by));

beforeAll(async () => {
  machines = await Machines.make("tls");
  const authority = await createCertificateAuthority("test");
  other = await createCertificateAuthority("other");
  await Promise.all([boot(server, authority), boot(client, authority), boot(stranger, other)]);
  await until("SSH and glusterd", 120, () =>
    machines.run(server, "systemctl is-active ssh && systemctl is-active glusterd"),
  );
}, 240_000);
afterAll(async () => {
  await machines.remove();
  rmSync(folder, { recursive: true });
}, 60_000);

it("with TLS, only a client with a certificate of the cluster's CA can mount the volume", async () => {
  const environment = environmentOf("test", {
    "drover:network": JSON.stringify({ subnet: machines.subnet }),
    "drover:core": JSON.stringify({ m1: { id: 1 } }),
    "drover:sharedVolume": JSON.stringify({ tls: true }),
  });
  const inputs: GlusterVolumeInputs = {
    name: "gv0",
    brickFolder,
    servers: [machines.target(server)],
    replicas: 1,
    machineIds: ["1"],
    options: volumeOptions(environment),
    poolOptions: {},
    quotasGb: {},
    retain: false,
    timeoutSeconds: 60,
  };
  await glusterVolume.create(inputs, () => {});
  await until("the client's mount", 60, () =>
    machines.run(client, "timeout 10 drover-shared-volume wait && echo mounted"),
  );
  await machines.run(client, "echo secret > /mnt/gv0/file");
  await expect(machines.run(stranger, "timeout 5 drover-shared-volume wait")).rejects.toThrow();
  await expect(machines.run(stranger, "cat /mnt/gv0/file")).rejects.toThrow();
  const plain = `openssl s_client -brief -connect ${machines.address(server)}:24007 </dev/null 2>&1`;
  expect(await machines.run(client, `${plain} || true`)).toMatch(/TLSv1\.[23]/);
  expect(glusterVolume.check?.(inputs, { ...inputs, options: {} })[0]?.reason).toContain("was created with TLS");
});

it("its files can be saved and restored over SSH", async () => {
  await machines.run(client, "mkdir /mnt/gv0/a && seq 100000 > /mnt/gv0/a/numbers && chown 33:44 /mnt/gv0/a/numbers");
  const archive = await buffer(await readSharedVolume([machines.target(server)]));
  await machines.run(client, "rm -r /mnt/gv0/a && echo changed > /mnt/gv0/file");
  const access = { core: [machines.target(server)], slave: () => machines.target(client) };
  const context = { access, backup: { read: () => Readable.from([archive]) }, progress() {} };
  await restoreSharedVolume(context, { file: "shared-volume.tar", bytes: archive.length }, true);
  // The client's kernel caches the old file for a second.
  await until("the client to see what was put back", 60, async () => {
    const show = "cat /mnt/gv0/file; wc -l < /mnt/gv0/a/numbers; stat -c %u:%g /mnt/gv0/a/numbers";
    const seen = await machines.run(client, show);
    ensure(seen === "secret\n100000\n33:44", seen);
    return true;
  });
});

it("a new CA applies from the next connection, without restarting servers or clients", async () => {
  const mount = () => machines.run(client, "systemctl show --property=MainPID drover-shared-volume");
  const before = await mount();
  await Promise.all([certify(server, other), certify(client, other)]);
  await until("the new authority's client to get in", 60, () => machines.run(stranger, "cat /mnt/gv0/file"));
  // Forces the client to reconnect.
  await machines.run(server, "gluster --mode=script volume stop gv0 && gluster volume start gv0");
  await until("the old client to write", 60, () => machines.run(client, "echo again | tee /mnt/gv0/later"));
  expect(await mount()).toBe(before);
});
