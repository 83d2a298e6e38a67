import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { environmentIn } from "../../config/environment";
import { type MockResponse, testServer } from "../test/server";
import { checkOpenStack } from "./check";
import { findOpenStackCredentials } from "./credentials";

const shipped = readFileSync("stacks/Pulumi.openstack.yaml", "utf8");
const environment = environmentIn("openstack", shipped);

const services = {
  compute: "/compute",
  volumev3: "/volume/v3/p1",
  network: "/network",
  image: "/image",
  "load-balancer": "/lb",
};

const zones = (...names: string[]) => ({ availabilityZoneInfo: names.map((zoneName) => ({ zoneName })) });

const token = (catalog: Record<string, string>): MockResponse => ({
  status: 201,
  headers: { "x-subject-token": "token-1" },
  body: {
    token: {
      user: { id: "u1" },
      project: { id: "p1", name: "drover" },
      catalog: Object.entries(catalog).map(([type, path]) => ({
        type,
        endpoints: [
          { interface: "internal", region_id: "R1", url: "http://unreachable.invalid" },
          { interface: "public", region_id: "R1", url: `{url}${path}` },
        ],
      })),
    },
  },
});
const providers = (...names: string[]): MockResponse => ({ body: { providers: names.map((name) => ({ name })) } });
const trialVolume = "/volume/v3/p1/volumes/v1";

/** A project with enough quota for the shipped environment. */
const cloud: Record<string, MockResponse> = {
  "POST /v3/auth/tokens": token(services),
  "GET /lb/v2/lbaas/providers": providers("amphora", "octavia"),
  "POST /volume/v3/p1/volumes": { status: 202, body: { volume: { id: "v1" } } },
  [`GET ${trialVolume}`]: { body: { volume: { status: "available" } } },
  "GET /compute/flavors/detail": {
    body: {
      flavors: [
        { name: "m1.xlarge", vcpus: 8, ram: 16384 },
        { name: "m1.large", vcpus: 4, ram: 8192 },
        { name: "m1.tiny", vcpus: 1, ram: 512 },
      ],
    },
  },
  "GET /compute/limits": {
    body: {
      limits: {
        absolute: {
          maxTotalInstances: 20,
          totalInstancesUsed: 3,
          maxTotalCores: 50,
          totalCoresUsed: 2,
          maxTotalRAMSize: -1,
          totalRAMUsed: 999_999,
          maxServerGroups: 10,
          totalServerGroupsUsed: 0,
          maxServerGroupMembers: 10,
        },
      },
    },
  },
  "GET /volume/v3/p1/limits": {
    body: {
      limits: {
        absolute: { maxTotalVolumes: 60, totalVolumesUsed: 0, maxTotalVolumeGigabytes: 1000, totalGigabytesUsed: 100 },
      },
    },
  },
  "GET /volume/v3/p1/types": { body: { volume_types: [{ name: "LUKS" }, { name: "fast" }] } },
  "GET /compute/os-availability-zone": { body: zones("az1", "az2", "az3") },
  "GET /volume/v3/p1/os-availability-zone": { body: zones("az1", "az2", "az3") },
  // Octavia's response to an incomplete request from an authorized user.
  "POST /lb/v2/lbaas/loadbalancers": { status: 400 },
  "POST /v3/users/u1/application_credentials": {
    status: 201,
    body: { application_credential: { id: "c1", secret: "s1" } },
  },
  "GET /volume/v3/p1/volumes": { body: { volumes: [] } },
  "GET /volume/v3/p1/volumes/detail": { body: { volumes: [] } },
  "GET /compute/servers/detail": { body: { servers: [] } },
  "DELETE /v3/users/u1/application_credentials/c1": { status: 204 },
  "GET /network/v2.0/quotas/p1/details": {
    body: { quota: { floatingip: { used: 1, limit: 10, reserved: 0 }, security_group: { used: 7, limit: 10 } } },
  },
  "GET /network/v2.0/networks": { body: { networks: [{ id: "n1" }] } },
  "GET /image/v2/images": { body: { images: [{ id: "i1" }] } },
};

const password = {
  OS_USERNAME: "me",
  OS_PASSWORD: "secret",
  OS_PROJECT_NAME: "drover",
  OS_REGION_NAME: "R1",
  OS_USER_DOMAIN_NAME: "Default",
};

async function checked(
  responses: Record<string, MockResponse>,
  variables: Record<string, string> = password,
  wanted = environment,
) {
  const answers: Record<string, MockResponse> = {
    ...responses,
    get [`DELETE ${trialVolume}`]() {
      delete answers[`GET ${trialVolume}`];
      return { status: 202 };
    },
  };
  const { url, asked } = await testServer(answers);
  const credentials = findOpenStackCredentials(undefined, { OS_AUTH_URL: `${url}/v3/`, ...variables });
  const findings = await checkOpenStack(wanted, credentials);
  return { findings, asked, failures: findings.filter(({ ok }) => !ok).map(({ what, text }) => `${what}: ${text}`) };
}

it("accepts a catalog that lists Cinder only as block-storage, except with plugin 3", async () => {
  const { volumev3, ...others } = services;
  const current = { ...cloud, "POST /v3/auth/tokens": token({ ...others, "block-storage": volumev3 }) };
  const { findings, failures } = await checked(current);
  expect(failures).toEqual([]);
  expect(findings).toContainEqual({ what: "credential for volumes", ok: true, text: "limited to volumes" });

  const withPlugin3 = environmentIn("openstack", shipped.replace(/^ *pluginVersion:.*\n/m, ""));
  expect((await checked(cloud, password, withPlugin3)).failures).toEqual([]);
  expect((await checked(current, password, withPlugin3)).failures).toEqual([
    expect.stringMatching(/^volumes: .* only as block-storage, .* set drover:openstack.pluginVersion to 5.4.1$/),
  ]);
});

it.each([
  [["ovn"], undefined, ["--load-balancer keepalived"]],
  [["ovn", "amphora"], undefined, ["--octavia-provider with one of amphora"]],
  [["ovn", "amphora"], "amphora", []],
  [["amphora"], "f5", ["no provider f5"]],
])("checks Octavia's providers %j against the setting %s", async (names, loadBalancerProvider, expected) => {
  const openstack = environment.openstack && { ...environment.openstack, loadBalancerProvider };
  const responses = { ...cloud, "GET /lb/v2/lbaas/providers": providers(...names) };
  const { failures } = await checked(responses, password, { ...environment, openstack });
  expect(failures).toEqual(expected.map((text) => expect.stringContaining(text)));
});

it.each<[Record<string, MockResponse>, string, boolean]>([
  [{ "POST /volume/v3/p1/volumes": { status: 400, body: "Key manager error" } }, "Key manager error", false],
  [{ [`GET ${trialVolume}`]: { body: { volume: { status: "error" } } } }, "ended in state error", true],
])("fails when the slaves' credential cannot create an encrypted volume (%#)", async (responses, text, exists) => {
  const { failures, asked } = await checked({ ...cloud, ...responses });
  expect(failures).toEqual([expect.stringContaining(text)]);
  expect(asked.some(({ method, path }) => method === "DELETE" && path === trialVolume)).toBe(exists);
});

it("merges secure.yaml into the file that OS_CLIENT_CONFIG_FILE names", () => {
  const folder = mkdtempSync(join(tmpdir(), "drover-clouds-"));
  const cwd = vi.spyOn(process, "cwd").mockReturnValue(folder);
  onTestFinished(() => {
    cwd.mockRestore();
    rmSync(folder, { recursive: true });
  });
  const file = join(folder, "mine.yaml");
  writeFileSync(file, "clouds: { a: { auth: { auth_url: 'http://keystone.invalid', application_credential_id: i } } }");
  writeFileSync(join(folder, "secure.yaml"), "clouds: { a: { auth: { application_credential_secret: s } } }");
  expect(findOpenStackCredentials("a", { OS_CLIENT_CONFIG_FILE: file })).toMatchObject({
    authUrl: "http://keystone.invalid",
    auth: { auth: { identity: { application_credential: { id: "i", secret: "s" } } } },
  });
});

it("prefers OS_CLOUD to the other variables, and OS_REGION_NAME to the file's region, like the plugin", () => {
  const folder = mkdtempSync(join(tmpdir(), "drover-clouds-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "clouds.yaml");
  const auth = { auth_url: "http://file.invalid", application_credential_id: "i", application_credential_secret: "s" };
  writeFileSync(file, JSON.stringify({ clouds: { a: { auth, region_name: "R1" } } }));
  const env = { OS_CLIENT_CONFIG_FILE: file, OS_CLOUD: "a", OS_AUTH_URL: "http://env.invalid", OS_REGION_NAME: "R2" };
  expect(findOpenStackCredentials(undefined, env)).toMatchObject({ authUrl: "http://file.invalid", region: "R2" });
});

it("passes with enough quota, using the region's public endpoints", async () => {
  const { findings, asked } = await checked(cloud);
  expect(findings).toEqual([
    { what: "credentials", ok: true, text: "project p1" },
    { what: "machines", ok: true, text: "7 needed, 17 of 20 free" },
    { what: "cores", ok: true, text: "37 needed, 48 of 50 free" },
    { what: "memory in MB", ok: true, text: "74240 needed, no limit" },
    { what: "server groups", ok: true, text: "2 needed, 10 of 10 free" },
    { what: "machines in a server group", ok: true, text: "3 needed, 10 of 10 free" },
    { what: "volumes", ok: true, text: "10 needed, 60 of 60 free" },
    { what: "volumes in GB", ok: true, text: "608 needed, 900 of 1000 free" },
    { what: "floating addresses", ok: true, text: "2 needed, 9 of 10 free" },
    { what: "networks", ok: true, text: "1 needed, no limit" },
    { what: "routers", ok: true, text: "1 needed, no limit" },
    { what: "ports", ok: true, text: "10 needed, no limit" },
    { what: "security groups", ok: true, text: "3 needed, 3 of 10 free" },
    { what: "security group rules", ok: true, text: "13 needed, no limit" },
    { what: "external network", ok: true, text: "public" },
    { what: "image", ok: true, text: "debian-13-genericcloud-amd64" },
    { what: "load balancer", ok: true, text: "Octavia" },
    { what: "credential for volumes", ok: true, text: "limited to volumes" },
    { what: "names", ok: true, text: "free" },
  ]);
  const [login, ...rest] = asked;
  expect(JSON.parse(login?.body ?? "")).toEqual({
    auth: {
      identity: {
        methods: ["password"],
        password: { user: { name: "me", password: "secret", domain: { name: "Default" } } },
      },
      scope: { project: { name: "drover", domain: { name: "Default" } } },
    },
  });
  // Nothing remains: the load balancer request is invalid, and the credential and volume are deleted.
  const changes = rest.filter(({ method, path }) => method !== "GET" && path !== "/v3/auth/tokens");
  expect(changes.map(({ method, path }) => `${method} ${path}`).sort()).toEqual([
    "DELETE /v3/users/u1/application_credentials/c1",
    `DELETE ${trialVolume}`,
    "POST /lb/v2/lbaas/loadbalancers",
    "POST /v3/users/u1/application_credentials",
    "POST /volume/v3/p1/volumes",
  ]);
});

it("reports unknown names and exceeded quotas", async () => {
  const { failures } = await checked({
    ...cloud,
    "GET /compute/flavors/detail": { body: { flavors: [{ name: "m1.xlarge", vcpus: 20, ram: 1 }] } },
    "GET /volume/v3/p1/types": { body: { volume_types: [{ name: "fast" }] } },
    "GET /network/v2.0/networks": { body: { networks: [] } },
    "GET /image/v2/images": { body: { images: [] } },
  });
  expect(failures).toEqual([
    "flavor m1.tiny: not found: `openstack flavor list`",
    "flavor m1.large: not found: `openstack flavor list`",
    "cores: 60 needed, 48 of 50 free: choose less, or ask an operator for `openstack quota set --cores 62 p1`",
    "volume type LUKS: this cloud has fast",
    "external network: 0 are named public: `openstack network list --external`",
    "image: debian-13-genericcloud-amd64 not found: `openstack image list`",
  ]);
});

it("reports missing zones, permissions and access rule support, and name conflicts", async () => {
  const { failures, asked } = await checked({
    ...cloud,
    "GET /volume/v3/p1/os-availability-zone": { body: zones("nova") },
    "POST /lb/v2/lbaas/loadbalancers": { status: 403 },
    "GET /volume/v3/p1/volumes": { status: 401 },
    "GET /compute/os-keypairs/drover-openstack-key": { body: { keypair: {} } },
    "GET /image/v2/images": { status: 503, body: "down for a while" },
  });
  expect(failures).toEqual([
    'zones of volume: there is no az1, az2, az3; this cloud has nova; choose among them, or let Cinder choose: --volume-zones ""',
    expect.stringMatching(/^image: images: .* returned 503: down for a while$/),
    "load balancer: the account cannot create one: ask an operator for `openstack role add --user u1 --project p1 load-balancer_member`, then create new credentials",
    "credential for volumes: Cinder returned 401: if this cloud does not support access rules, pass --access-rules false",
    "names: left by an earlier openstack; run: openstack keypair delete drover-openstack-key",
  ]);
  expect(asked.some(({ method }) => method === "DELETE")).toBe(true);
});

it("counts declared block volumes against the quota, but no retained volume twice", async () => {
  const wanted = environmentIn("openstack", `${shipped}  drover:blockVolumes: { pgdata: { sizeGb: 300 } }\n`);
  const { findings, failures } = await checked(cloud, password, wanted);
  expect(findings).toContainEqual({ what: "volumes", ok: true, text: "11 needed, 60 of 60 free" });
  expect(failures).toEqual([expect.stringContaining("volumes in GB: 908 needed")]);

  const volumes = ["pgdata", "drover-openstack-ops100-data"].map((name) => ({
    name,
    metadata: { "drover.stack": "openstack" },
  }));
  const again = await checked(
    { ...cloud, "GET /volume/v3/p1/volumes/detail": { body: { volumes } } },
    password,
    wanted,
  );
  expect(again.findings).toContainEqual({ what: "volumes in GB", ok: true, text: "480 needed, 900 of 1000 free" });
});

it("finds that Nova alone rejects a credential with access rules", async () => {
  const { failures } = await checked({ ...cloud, "GET /compute/servers/detail": { status: 401 } });
  expect(failures).toEqual([expect.stringMatching(/^credential for volumes: Nova returned 401.*--access-rules false/)]);
});

it("accepts an application credential", async () => {
  const { asked } = await checked(cloud, { OS_APPLICATION_CREDENTIAL_ID: "a", OS_APPLICATION_CREDENTIAL_SECRET: "s" });
  expect(JSON.parse(asked[0]?.body ?? "").auth.identity).toEqual({
    methods: ["application_credential"],
    application_credential: { id: "a", secret: "s" },
  });
});

it("explains missing and rejected credentials", async () => {
  expect(() => findOpenStackCredentials(undefined, {})).toThrow("OS_APPLICATION_CREDENTIAL_ID");
  await expect(checked({ "POST /v3/auth/tokens": { status: 401 } })).rejects.toThrow(
    /^Keystone rejected the credentials: .*\/v3\/auth\/tokens returned 401\. Check the user, password and project\.$/,
  );
});
