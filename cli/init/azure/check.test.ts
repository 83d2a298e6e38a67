import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { environmentIn } from "../../config/environment";
import { azureAt, login, principal } from "../test/azure";
import { initApi } from "../test/azure-api";
import { type MockResponse, testServer } from "../test/server";
import { checkAzure } from "./check";
import { openSubscription } from "./credentials";

const api = await initApi();
const environment = environmentIn("azure", readFileSync("stacks/Pulumi.azure.yaml", "utf8"));

const compute = "/subscriptions/s1/providers/Microsoft.Compute";
const network = "/subscriptions/s1/providers/Microsoft.Network/locations/westeurope/usages";
const feature = "/subscriptions/s1/providers/Microsoft.Features/providers/Microsoft.Compute/features/EncryptionAtHost";
const validate = "POST /subscriptions/s1/providers/Microsoft.Resources/deployments/drover-check-westeurope/validate";

const images = `${compute}/locations/westeurope/publishers/Debian/artifacttypes/vmimage/offers/debian-13/skus/13-gen2/versions`;

const size = (name: string, family: string, vcpus: number, more: object = {}) => ({
  name,
  family,
  resourceType: "virtualMachines",
  capabilities: [{ name: "vCPUs", value: String(vcpus) }],
  locationInfo: [{ location: "westeurope", zones: ["2", "3", "1"] }],
  ...more,
});
const usage = (value: string, currentValue: number, limit: number) => ({
  name: { value },
  unit: "Count",
  currentValue,
  limit,
});
const imageVersions = (...names: string[]): MockResponse => ({
  body: names.map((name) => ({ name, location: "westeurope" })),
});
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

const azure: Record<string, MockResponse> = {
  [validate]: { body: { properties: { provisioningState: "Succeeded" } } },
  [permissions]: { body: { value: [{ actions: ["*"], notActions: [] }] } },
  "GET /subscriptions/s1/providers": { body: providers("Compute", "Network", "ManagedIdentity", "ContainerRegistry") },
  [registryName]: { body: { nameAvailable: true } },
  ...login,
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
  [`GET ${images}`]: imageVersions("0.20250811.2201", environment.azure?.image.version ?? ""),
};

/** Runs the checks, and validates every request and response against Microsoft's API models. */
async function checked(answers: Record<string, MockResponse>, wanted = environment) {
  const server = await testServer(answers);
  const findings = await checkAzure(wanted, await openSubscription(azureAt(server.url), principal));
  const asked = server.asked.filter(({ path }) => !path.startsWith("/t1/"));
  const exchanges = asked.map(({ method, path, body, answer }) => {
    return { method, url: path, body: body ? JSON.parse(body) : undefined, response: { status: 200, ...answer } };
  });
  expect(api.problems(exchanges)).toEqual([]);
  return { findings, asked };
}

async function failures(answers: Record<string, MockResponse>, wanted = environment): Promise<string[]> {
  const { findings } = await checked({ ...azure, ...answers }, wanted);
  return findings.filter(({ ok }) => !ok).map(({ what, text }) => `${what}: ${text}`);
}

const deployFailure = (code: string, message: string): MockResponse => ({
  status: 400,
  body: { error: { code: "InvalidTemplateDeployment", message: "See details.", details: [{ code, message }] } },
});
const closedRegion = deployFailure("RequestDisallowedByAzure", "The region is not accepting new customers.");

it.each<[string, Record<string, MockResponse>]>([
  ["at once", { [validate]: closedRegion }],
  [
    "asynchronously",
    {
      [validate]: { status: 202, headers: { location: "https://management.invalid/results/1" } },
      "GET /results/1": closedRegion,
    },
  ],
])("reports a closed region when Azure responds %s", async (_how, answers) => {
  expect(await failures(answers)).toEqual([
    "region: westeurope is closed to this subscription; choose another with --location. RequestDisallowedByAzure: The region is not accepting new customers.",
  ]);
});

it.each([
  ["StandardV2", [expect.stringMatching(/^qatarcentral has no StandardV2 NAT gateway; .*--nat-gateway Standard/)]],
  ["Standard", []],
])("checks a %s NAT gateway in a region that has only Standard", async (sku, expected) => {
  const shipped = readFileSync("stacks/Pulumi.azure.yaml", "utf8").replace("westeurope", "qatarcentral");
  const wanted = environmentIn("azure", shipped.replace("natGateway: StandardV2", `natGateway: ${sku}`));
  const answers = Object.entries(azure).map(([call, answer]) => [call.replace("westeurope", "qatarcentral"), answer]);
  const { findings } = await checked(Object.fromEntries(answers), wanted);
  expect(findings.filter(({ ok }) => !ok).map(({ text }) => text)).toEqual(expected);
});

it("does not fail when the region cannot be checked", async () => {
  const { findings } = await checked({ ...azure, [validate]: deployFailure("InvalidTemplate", "no") });
  expect(findings).toContainEqual({ what: "region", ok: true, text: "westeurope (not checked: HTTP 400)" });
});

it.each([
  ["DiskControllerTypes", "NVMe", 12, ["D4s", "D4ds"].map((name) => `${name}_v5: it has only NVMe disks`)],
  ["DiskControllerTypes", "NVMe", 13, []],
  ["DiskControllerTypes", "SCSI, NVMe", 12, []],
  ["MaxResourceVolumeMB", "32768", 13, ["D4ds_v5: its local disk has 32 GB, but machines.slave.diskGb is 64"]],
  ["MaxResourceVolumeMB", "65536", 13, []],
])("checks sizes whose %s is %s on Debian %i", async (name, value, release, expected) => {
  const shipped = readFileSync("stacks/Pulumi.azure.yaml", "utf8");
  const wanted = environmentIn("azure", shipped.replaceAll("debian-13", `debian-${release}`));
  const skus = sizes.map((sku) => ({
    ...sku,
    capabilities: [...sku.capabilities, ...(sku.name.includes("_D4") ? [{ name, value }] : [])],
  }));
  const answers = {
    [`GET ${compute}/skus`]: { body: { value: skus } },
    [`GET ${images.replace("debian-13", `debian-${release}`)}`]: imageVersions(wanted.azure?.image.version ?? ""),
  };
  expect(await failures(answers, wanted)).toEqual(expected.map((text) => expect.stringContaining(text)));
});

it("reads every page of a list", async () => {
  const nextLink = "https://management.invalid/pages/2";
  const answers = {
    [`GET ${compute}/skus`]: { body: { value: sizes.slice(0, 1), nextLink } },
    "GET /pages/2": { body: { value: sizes.slice(1) } },
  };
  expect(await failures(answers)).toEqual([]);
});

it("validates a deployment whose public address fits Microsoft's model", async () => {
  const { asked } = await checked(azure);
  const { properties } = JSON.parse(asked.find(({ path }) => path.includes("/validate"))?.body ?? "");
  const { type, name, apiVersion, ...body } = properties.template.resources[1].properties.template.resources[0];
  const url = `/subscriptions/s1/resourceGroups/g/providers/${type}/${name}?api-version=${apiVersion}`;
  expect(api.problems([{ method: "PUT", url, body, response: { status: 202 } }])).toEqual([]);
});

it("requires spare quota for one batch of a rolling upgrade", async () => {
  const value = [usage("standardDDSv5Family", 0, 12)];
  expect(await failures({ [`GET ${compute}/locations/westeurope/usages`]: { body: { value } } })).toEqual([
    expect.stringMatching(/^cores of standardDDSv5Family \(4 for upgrades\): 16 needed, 12 of 12 free/),
  ]);
});

it("passes with a service principal and enough quota", async () => {
  const { findings, asked } = await checked(azure);
  expect(findings).toEqual([
    { what: "credentials", ok: true, text: "Pay as you go, Enabled" },
    { what: "roles", ok: true, text: "can create machines and assign roles" },
    { what: "resource providers", ok: true, text: "registered" },
    { what: "region", ok: true, text: "westeurope" },
    { what: "resource group", ok: true, text: "drover-azure is free" },
    { what: "resource group", ok: true, text: "drover-azure-slaves is free" },
    { what: "registry", ok: true, text: expect.stringMatching(/^droverazure[0-9a-f]{8} is free$/) },
    { what: "cores in the region (4 for upgrades)", ok: true, text: "30 needed, 90 of 100 free" },
    { what: "cores of standardDSv5Family", ok: true, text: "12 needed, 20 of 20 free" },
    { what: "cores of standardBsv2Family", ok: true, text: "2 needed, no limit" },
    { what: "cores of standardDDSv5Family (4 for upgrades)", ok: true, text: "16 needed, 16 of 20 free" },
    { what: "premium disks", ok: true, text: "3 needed, 49993 of 50000 free" },
    { what: "public addresses", ok: true, text: "3 needed, 19 of 20 free" },
    { what: "encryption at host", ok: true, text: "enabled" },
    { what: "image", ok: true, text: `debian-13 ${environment.azure?.image.version}` },
  ]);
  // Neither POST request changes anything.
  for (const { headers } of asked) expect(headers.authorization).toBe("Bearer token-1");
  const others = asked
    .filter(({ method }) => method !== "GET")
    .map(({ method, path }) => `${method} ${path.split("?")[0]}`);
  expect(others.sort()).toEqual([registryName, validate]);
});

it("reports unavailable sizes, exceeded quotas and a disabled feature", async () => {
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
    `cores in the region (4 for upgrades): 136 needed, 90 of 100 free: choose less, or request 146 on the portal's Quotas page`,
    `cores of standardDSv5Family: 120 needed, 20 of 20 free: choose less, or request 120 on the portal's Quotas page`,
    "encryption at host: NotRegistered; enable it: az feature register --namespace Microsoft.Compute --name EncryptionAtHost",
  ]);
});

it("reports missing permissions, unregistered providers and name conflicts", async () => {
  const contributor = { actions: ["*"], notActions: ["Microsoft.Authorization/*/Write"] };
  const { findings } = await checked({
    ...azure,
    [permissions]: { body: { value: [contributor] } },
    "GET /subscriptions/s1/providers": { body: providers("Compute", "Network") },
    "GET /subscriptions/s1/resourcegroups/drover-azure": { body: { location: "westeurope" } },
    [registryName]: { body: { nameAvailable: false, message: "The registry is already in use." } },
    [`GET ${images}`]: { status: 500, body: { error: { code: "InternalServerError", message: "down" } } },
  });
  expect(findings.filter(({ ok }) => !ok).map(({ what, text }) => `${what}: ${text}`)).toEqual([
    expect.stringMatching(
      /^roles: the account lacks Microsoft.Authorization\/roleDefinitions\/write, Microsoft.Authorization\/roleAssignments\/write: it needs Owner/,
    ),
    "resource providers: not registered; run: az provider register --namespace Microsoft.ManagedIdentity; az provider register --namespace Microsoft.ContainerRegistry",
    expect.stringMatching(/^resource group: drover-azure already exists: .* az group delete --name drover-azure$/),
    expect.stringMatching(/^registry: droverazure.*: The registry is already in use\.; choose another/),
    expect.stringMatching(/^image: versions of the image: .* returned 500: .*down/),
  ]);
});

it("reports a size restricted in a zone, a spot quota and a withdrawn image", async () => {
  const closed = { restrictions: [{ type: "Zone", reasonCode: "QuotaId", restrictionInfo: { zones: ["3"] } }] };
  const pools = environment.pools.map((pool) => ({ ...pool, spot: true }));
  const { findings } = await checked(
    {
      ...azure,
      [`GET ${compute}/skus`]: { body: { value: [...sizes.slice(0, 1), size("Standard_D4ds_v5", "f", 4, closed)] } },
      [`GET ${compute}/locations/westeurope/usages`]: { body: { value: [usage("lowPriorityCores", 0, 3)] } },
      [`GET ${images}`]: imageVersions("0.20990201.10", "0.20990201.9"),
    },
    { ...environment, pools },
  );
  const told = findings.filter(({ ok }) => !ok).map(({ what, text }) => `${what}: ${text}`);
  expect(told).toContain(
    "size Standard_D4ds_v5: not for this subscription in zone 3: `az vm list-skus --zone --location westeurope`",
  );
  expect(told).toContain(
    `cores of spot machines (4 for upgrades): 16 needed, 3 of 3 free: choose less, or request 16 on the portal's Quotas page`,
  );
  expect(told.at(-1)).toMatch(/^image: debian-13 has no version .*; the newest is 0\.20990201\.10$/);
});

it("reports a size that is offered in only some zones", async () => {
  const value = sizes.map((one) => ({ ...one, locationInfo: [{ zones: ["1"] }] }));
  const { findings } = await checked({ ...azure, [`GET ${compute}/skus`]: { body: { value } } });
  expect(findings.filter(({ ok }) => !ok).map(({ what, text }) => `${what}: ${text}`)).toEqual([
    expect.stringContaining("size Standard_D4s_v5: not in zone 2, 3 of this region"),
    expect.stringContaining("size Standard_D4ds_v5: not in zone 2, 3 of this region"),
  ]);
});
