import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { environmentIn } from "../../host/preflight";
import { type Answer, testServer } from "../test/server";
import { checkAzure } from "./check";
import { azureHelp, findAzureCredentials } from "./credentials";

const environment = environmentIn("azure", readFileSync("stacks/Pulumi.azure.yaml", "utf8"));

const compute = "/subscriptions/s1/providers/Microsoft.Compute";
const network = "/subscriptions/s1/providers/Microsoft.Network/locations/westeurope/usages";
const feature = "/subscriptions/s1/providers/Microsoft.Features/providers/Microsoft.Compute/features/EncryptionAtHost";

const images = `${compute}/locations/westeurope/publishers/Debian/artifacttypes/vmimage/offers/debian-12/skus/12-gen2/versions`;

const size = (name: string, family: string, vcpus: number, more: object = {}) => ({
  name,
  family,
  resourceType: "virtualMachines",
  capabilities: [{ name: "vCPUs", value: String(vcpus) }],
  locationInfo: [{ location: "westeurope", zones: ["2", "3", "1"] }],
  ...more,
});
const usage = (value: string, currentValue: number, limit: number) => ({ name: { value }, currentValue, limit });
const sizes = [
  size("Standard_D4s_v5", "standardDSv5Family", 4),
  size("Standard_D4ds_v5", "standardDDSv5Family", 4),
  size("Standard_B2ts_v2", "standardBsv2Family", 2),
];

const registryName = "POST /subscriptions/s1/providers/Microsoft.ContainerRegistry/checkNameAvailability";
const permissions = "GET /subscriptions/s1/providers/Microsoft.Authorization/permissions";
const providers = (...names: string[]) => ({
  value: names.map((name) => ({ namespace: `Microsoft.${name}`, registrationState: "Registered" })),
});

const azure: Record<string, Answer> = {
  [permissions]: { body: { value: [{ actions: ["*"], notActions: [] }] } },
  "GET /subscriptions/s1/providers": { body: providers("Compute", "Network", "ManagedIdentity", "ContainerRegistry") },
  [registryName]: { body: { nameAvailable: true } },
  "POST /t1/oauth2/v2.0/token": { body: { access_token: "token-1" } },
  "GET /subscriptions/s1": { body: { displayName: "Pay as you go", state: "Enabled" } },
  [`GET ${compute}/skus`]: { body: { value: sizes } },
  [`GET ${compute}/locations/westeurope/usages`]: {
    body: {
      value: [
        usage("cores", 10, 100),
        usage("standardDSv5Family", 0, 20),
        usage("standardDDSv5Family", 4, 20),
        usage("PremiumDiskCount", 7, 50_000),
      ],
    },
  },
  [`GET ${network}`]: {
    body: { value: [usage("PublicIPAddresses", 0, 1), usage("StandardSkuPublicIpAddresses", 1, 20)] },
  },
  [`GET ${feature}`]: { body: { properties: { state: "Registered" } } },
  [`GET ${images}`]: { body: [{ name: "0.20230531.1397" }, { name: environment.azure?.image.version }] },
};

const principal = { ARM_SUBSCRIPTION_ID: "s1", ARM_TENANT_ID: "t1", ARM_CLIENT_ID: "c1", ARM_CLIENT_SECRET: "x&y" };

async function checked(answers: Record<string, Answer>, wanted = environment) {
  const { url, asked } = await testServer(answers);
  const endpoints = { login: url, management: url };
  const credentials = await findAzureCredentials(endpoints, principal);
  return { findings: await checkAzure(wanted, credentials, endpoints), asked };
}

it("finds room, as a service principal", async () => {
  const { findings, asked } = await checked(azure);
  expect(findings).toEqual([
    { what: "credentials", ok: true, text: "Pay as you go, Enabled" },
    { what: "roles", ok: true, text: "may make machines, and give them roles" },
    { what: "resource providers", ok: true, text: "registered" },
    { what: "resource group", ok: true, text: "drover-azure is free" },
    { what: "resource group", ok: true, text: "drover-azure-slaves is free" },
    { what: "registry", ok: true, text: expect.stringMatching(/^droverazure[0-9a-f]{8} is free$/) },
    { what: "cores in the region", ok: true, text: "26 needed, 90 of 100 free" },
    { what: "cores of standardDSv5Family", ok: true, text: "12 needed, 20 of 20 free" },
    { what: "cores of standardBsv2Family", ok: true, text: "2 needed, no limit" },
    { what: "cores of standardDDSv5Family", ok: true, text: "12 needed, 16 of 20 free" },
    { what: "premium disks", ok: true, text: "3 needed, 49993 of 50000 free" },
    { what: "public addresses", ok: true, text: "3 needed, 19 of 20 free" },
    { what: "encryption at host", ok: true, text: "switched on" },
    { what: "image", ok: true, text: `debian-12 ${environment.azure?.image.version}` },
  ]);
  const [login, ...rest] = asked;
  expect(Object.fromEntries(new URLSearchParams(login?.body))).toMatchObject({
    grant_type: "client_credentials",
    client_id: "c1",
    client_secret: "x&y",
  });
  // It looks, and changes nothing.
  for (const { headers } of rest) expect(headers.authorization).toBe("Bearer token-1");
  const others = rest
    .filter(({ method }) => method !== "GET")
    .map(({ method, path }) => `${method} ${path.split("?")[0]}`);
  expect(others).toEqual([registryName]);
});

it("says what is missing or too small", async () => {
  const { findings } = await checked({
    ...azure,
    [`GET ${compute}/skus`]: {
      body: {
        value: [
          size("Standard_D4s_v5", "standardDSv5Family", 40),
          size("Standard_D4ds_v5", "f", 4, {
            restrictions: [{ type: "Location", reasonCode: "NotAvailableForSubscription" }],
          }),
        ],
      },
    },
    [`GET ${feature}`]: { body: { properties: { state: "NotRegistered" } } },
  });
  expect(findings.filter(({ ok }) => !ok).map(({ what, text }) => `${what}: ${text}`)).toEqual([
    "size Standard_B2ts_v2: not in this region: `az vm list-skus --zone --location westeurope`",
    "size Standard_D4ds_v5: not for this subscription (NotAvailableForSubscription): `az vm list-skus --zone --location westeurope`",
    `cores in the region: 132 needed, 90 of 100 free: choose less, or ask for 142 on the portal's page "Quotas"`,
    `cores of standardDSv5Family: 120 needed, 20 of 20 free: choose less, or ask for 120 on the portal's page "Quotas"`,
    "encryption at host: NotRegistered; switch it on: az feature register --namespace Microsoft.Compute --name EncryptionAtHost",
  ]);
});

it("says what the account may not, what was never registered, and which names are taken", async () => {
  const contributor = { actions: ["*"], notActions: ["Microsoft.Authorization/*/Write"] };
  const { findings } = await checked({
    ...azure,
    [permissions]: { body: { value: [contributor] } },
    "GET /subscriptions/s1/providers": { body: providers("Compute", "Network") },
    "GET /subscriptions/s1/resourcegroups/drover-azure": { body: {} },
    [registryName]: { body: { nameAvailable: false, message: "The registry is already in use." } },
    [`GET ${images}`]: { status: 500, body: "down" },
  });
  expect(findings.filter(({ ok }) => !ok).map(({ what, text }) => `${what}: ${text}`)).toEqual([
    expect.stringMatching(
      /^roles: the account lacks Microsoft.Authorization\/roleDefinitions\/write, Microsoft.Authorization\/roleAssignments\/write: it needs Owner/,
    ),
    "resource providers: register what was never used here: az provider register --namespace Microsoft.ManagedIdentity; az provider register --namespace Microsoft.ContainerRegistry",
    expect.stringMatching(/^resource group: drover-azure is there already: .* az group delete --name drover-azure$/),
    expect.stringMatching(/^registry: droverazure.*: The registry is already in use\.; choose another/),
    expect.stringMatching(/^image: versions of the image: .* answers 500: down$/),
  ]);
});

it("says that a size is closed in a zone, that spot machines have no quota, and that an image was withdrawn", async () => {
  const closed = { restrictions: [{ type: "Zone", reasonCode: "x", restrictionInfo: { zones: ["3"] } }] };
  const pools = environment.pools.map((pool) => ({ ...pool, spot: true }));
  const { findings } = await checked(
    {
      ...azure,
      [`GET ${compute}/skus`]: { body: { value: [...sizes.slice(0, 1), size("Standard_D4ds_v5", "f", 4, closed)] } },
      [`GET ${compute}/locations/westeurope/usages`]: { body: { value: [usage("lowPriorityCores", 0, 3)] } },
      [`GET ${images}`]: { body: [{ name: "0.20990201.10" }, { name: "0.20990201.9" }] },
    },
    { ...environment, pools },
  );
  const told = findings.filter(({ ok }) => !ok).map(({ what, text }) => `${what}: ${text}`);
  expect(told).toContain(
    "size Standard_D4ds_v5: not for this subscription in zone 3: `az vm list-skus --zone --location westeurope`",
  );
  expect(told).toContain(
    `cores of spot machines: 12 needed, 3 of 3 free: choose less, or ask for 12 on the portal's page "Quotas"`,
  );
  expect(told.at(-1)).toMatch(/^image: debian-12 has no version .*; the newest is 0\.20990201\.10$/);
});

it("says that a region has a size in only some of its zones", async () => {
  const value = sizes.map((one) => ({ ...one, locationInfo: [{ zones: ["1"] }] }));
  const { findings } = await checked({ ...azure, [`GET ${compute}/skus`]: { body: { value } } });
  expect(findings.filter(({ ok }) => !ok).map(({ what, text }) => `${what}: ${text}`)).toEqual([
    expect.stringContaining("size Standard_D4s_v5: not in zone 2, 3 of this region"),
    expect.stringContaining("size Standard_D4ds_v5: not in zone 2, 3 of this region"),
  ]);
});

it("says which credentials are needed when there are none, and what Azure says of wrong ones", async () => {
  await expect(findAzureCredentials(undefined, { PATH: "/nowhere" })).rejects.toThrow(azureHelp);
  await expect(
    checked({ "POST /t1/oauth2/v2.0/token": { status: 401, body: { error: "invalid_client" } } }),
  ).rejects.toThrow(/^Azure refuses the service principal: .* answers 401: \{"error":"invalid_client"\}$/);
});
