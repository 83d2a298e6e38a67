import { beforeAll, expect, it } from "vitest";
import { findOpenStackCredentials } from "../../cli/init/openstack/credentials";
import { logIn, type Session } from "../../cli/init/openstack/session";
import { volumeAccessRules } from "../../components/clouds/openstack/volume-access";
import type { CloudVolume } from "../../services/volumes/cloud/backend";
import { CinderBackend } from "../../services/volumes/cloud/cinder/cinder-backend";
import { Keystone } from "../../services/volumes/cloud/cinder/keystone";
import { CloudHttp } from "../../services/volumes/cloud/http-call";
import { ensure, until } from "../cluster/support/until";
import { account, asOperator, startService, stopService } from "./support/control-plane";
import { hypervisor } from "./support/services";

const spec = { name: "pgdata", sizeGb: 5, fs: "xfs", encrypted: false } as const;
const encrypted = { ...spec, name: "secret", type: "LUKS", encrypted: true };

type Credential = Record<"id" | "secret", string>;

let session: Session;
let nova: string;
let credential: Credential;
/** The volume drivers of two slaves, with the same access rules as in the program. */
let here: CinderBackend;
let there: CinderBackend;

/** Creates a server without a network on a zone's hypervisor. @returns its id */
async function makeServer(name: string, zone: string): Promise<string> {
  const { flavors } = await session.get<{ flavors: { id: string; name: string }[] }>(`${nova}/flavors`, "flavours");
  const glance = session.endpoint("image");
  const { images } = await session.get<{ images: { id: string }[] }>(`${glance}/v2/images`, "images");
  const flavorRef = flavors.find((flavor) => flavor.name === "m1.tiny")?.id;
  const server = { name, flavorRef, imageRef: images[0]?.id, availability_zone: zone };
  const { body } = await session.call("POST", `${nova}/servers`, { server });
  const { id } = (body as { server: { id: string } }).server;
  await until(`server ${name}`, 60, async () => {
    const found = await session.get<{ server: { status: string } }>(`${nova}/servers/${id}`, name);
    ensure(found.server.status === "ACTIVE", found.server.status);
    return true;
  });
  return id;
}

async function driverOn(server: string, { id, secret }: Credential): Promise<CinderBackend> {
  const http = new CloudHttp("slave-000", { responseTimeoutMs: 30_000, changeTimeoutMs: 45_000, firstPauseMs: 200 });
  const login = { credentialId: id, credentialSecret: secret, region: account.OS_REGION_NAME };
  const keystone = new Keystone(http, { authUrl: account.OS_AUTH_URL, ...login });
  // These servers have no kernel, so no disk appears.
  const deviceOf = async (id: string) => `/dev/disk/by-id/virtio-${id.slice(0, 20)}`;
  return new CinderBackend({ http, keystone, cluster: "test", server, deviceOf });
}

async function createCredential(rules: typeof volumeAccessRules): Promise<Credential> {
  const { body } = await session.call(
    "POST",
    `${account.OS_AUTH_URL}/users/${session.userId}/application_credentials`,
    {
      application_credential: { name: `volumes-${Date.now()}`, access_rules: rules },
    },
  );
  return (body as { application_credential: Credential }).application_credential;
}

/** The ids of the project's keys in Barbican. */
async function keys(): Promise<string[]> {
  const url = `${session.endpoint("key-manager")}/v1/secrets`;
  const { secrets } = await session.get<{ secrets: { secret_ref: string }[] }>(url, "keys");
  return secrets.map(({ secret_ref }) => secret_ref.replace(/.*\//, ""));
}

/** Reads a key with the slaves' credential and Nova's library and settings. These hypervisors never need one. */
function keyLengthAsNova(id: string): Promise<string> {
  return asOperator(`from castellan import key_manager
from nova import conf, context
slave = openstack.connect(auth_type='v3applicationcredential', auth_url='${account.OS_AUTH_URL}',
    application_credential_id='${credential.id}', application_credential_secret='${credential.secret}')
conf.CONF(['--config-file', '/etc/nova/nova.conf'])
catalog = [{'type': 'key-manager', 'endpoints': [{'publicURL': '${session.endpoint("key-manager")}'}]}]
caller = context.RequestContext(auth_token=slave.auth_token, service_catalog=catalog, is_admin=False)
print(len(key_manager.API(conf.CONF).get(caller, '${id}').get_encoded()) * 8)`);
}

beforeAll(async () => {
  session = await logIn(findOpenStackCredentials(undefined, account));
  nova = session.endpoint("compute") ?? "";
  credential = await createCredential(volumeAccessRules);
  const [first, second] = await Promise.all([makeServer("slave-000", "az1"), makeServer("slave-001", "az2")]);
  here = await driverOn(first, credential);
  there = await driverOn(second, credential);
});

it("creates, finds, attaches, grows, detaches and deletes a volume", async () => {
  const made = await here.create(spec);
  expect(made).toMatchObject({ name: "pgdata", sizeGb: 5, fs: "xfs", attachedTo: [] });
  expect(await there.find("pgdata")).toEqual(made);
  expect(await here.attach(made)).toContain(made.id.slice(0, 20));
  expect(await here.attach(made)).toContain(made.id.slice(0, 20));
  await here.grow(made, 9);
  expect(await here.find("pgdata")).toMatchObject({ sizeGb: 9, attachedTo: [here.server] });
  await expect(here.remove(made)).rejects.toThrow(/DELETE volume .* returned HTTP 400/);
  await here.detach(made, here.server);
  await here.detach(made, here.server);
  await here.remove(made);
  expect(await here.list()).toEqual([]);
});

it("creates a volume from a snapshot of an attached one", async () => {
  const made = await here.create(spec);
  await here.attach(made);
  await here.snapshot(made, "before");
  await expect(here.snapshot(made, "before")).rejects.toThrow("snapshot before already exists");
  const copy = await there.create({ ...spec, name: "copy", snapshot: "before" });
  expect((await here.list()).map(({ name }) => name).sort()).toEqual(["copy", "pgdata"]);
  await here.detach(made, here.server);
  await here.remove(copy);
  await here.removeSnapshot("before");
  await until("the snapshot's end", 60, async () => {
    await here.remove(made);
    return true;
  });
});

it("creates, attaches, copies and deletes an encrypted volume, with its key in Barbican", async () => {
  const before = await keys();
  const made = await here.create(encrypted);
  const [key = "", ...others] = (await keys()).filter((id) => !before.includes(id));
  expect(others).toEqual([]);
  expect(await keyLengthAsNova(key)).toBe("256");
  await here.attach(made);
  await here.detach(made, here.server);

  await here.snapshot(made, "encrypted");
  const copy = await here.create({ ...spec, name: "copy", snapshot: "encrypted", encrypted: true });
  await here.remove(copy);
  await here.removeSnapshot("encrypted");
  await until("the snapshot to be deleted", 60, async () => {
    return (await here.snapshots()).every(({ name }) => name !== "encrypted") || undefined;
  });
  await here.remove(made);
  expect((await keys()).filter((id) => !before.includes(id))).toEqual([]);
});

it("cannot create an encrypted volume without the access rules for Barbican", async () => {
  const rules = volumeAccessRules.filter(({ service }) => service !== "key-manager");
  const driver = await driverOn(here.server, await createCredential(rules));
  await expect(driver.create(encrypted)).rejects.toThrow(/POST volume \/volumes returned HTTP 500/);
});

it("reports the cloud's errors, and leaves no volume behind", async () => {
  await expect(here.create({ ...spec, type: "none" })).rejects.toThrow(/returned HTTP 404, request req-.*none/);
  await expect(here.create({ ...spec, encrypted: true })).rejects.toThrow("are not encrypted: choose a type that is");
  expect(await here.list()).toEqual([]);
});

it("force-detaches from a running server, and from one on a dead hypervisor once it is deleted", async () => {
  const made: CloudVolume = await here.create(spec);
  await here.attach(made);
  await there.forceDetach(made, here.server, () => {});
  await there.attach(made);

  await stopService(hypervisor("az2"));
  await expect(here.forceDetach(made, there.server, () => {})).rejects.toThrow(
    `openstack server delete ${there.server}`,
  );
  expect((await session.call("DELETE", `${nova}/servers/${there.server}`)).status).toBe(204);
  // Nova completes the deletion when the hypervisor has been down for a minute, or when it returns.
  await startService(hypervisor("az2"));
  await until("the volume's freedom", 240, async () => {
    ensure((await here.find("pgdata"))?.attachedTo.length === 0, "still attached");
    return true;
  });
  await here.forceDetach(made, there.server, () => {});
  expect(await here.attach(made)).toContain(made.id.slice(0, 20));
});
