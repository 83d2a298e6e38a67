import { ComputeManagementClient } from "@azure/arm-compute";
import { createDefaultHttpClient, type HttpClient } from "@azure/core-rest-pipeline";
import { ManagedIdentityCredential } from "@azure/identity";
import type { Exchange } from "@drover/lib/test/azure/arm-api";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { driverApi } from "../../test/azure-api";
import { group, MockAzure } from "../../test/mock-azure";
import { CloudHttp } from "../http-call";
import { Management, ownMachine } from "./management";

const api = await driverApi();
const endpoint = "https://management.invalid";
const disks = `${group}/providers/Microsoft.Compute/disks`;

let cloud: MockAzure;
let credential: ManagedIdentityCredential;

/** Sends the SDK's requests to the mock, and nowhere else. */
const httpClient: HttpClient = {
  sendRequest(request) {
    const url = request.url.replace(endpoint, cloud.http.url);
    if (!url.startsWith(`${cloud.http.url}/`)) throw new Error(`a test tried to reach ${request.url}`);
    return createDefaultHttpClient().sendRequest({ ...request, url, agent: undefined, allowInsecureConnection: true });
  },
};

beforeEach(async () => {
  cloud = await MockAzure.open();
  // Replaces the address of the metadata service.
  vi.stubEnv("AZURE_POD_IDENTITY_AUTHORITY_HOST", cloud.http.url);
  credential = new ManagedIdentityCredential({ clientId: "me", httpClient });
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await cloud.http.close();
});

test("Microsoft's clients work with the mock, and request a token as the driver does", async () => {
  const client = new ComputeManagementClient(credential, "s", {
    endpoint,
    credentialScopes: `${endpoint}/.default`,
    httpClient,
  });
  // The mock's links are plain HTTP, over which the SDK would send no token.
  client.pipeline.addPolicy(
    {
      name: "links",
      sendRequest: (request, next) => next({ ...request, url: request.url.replace(cloud.http.url, endpoint) }),
    },
    { phase: "Serialize" },
  );
  const polling = { updateIntervalInMs: 1 };
  const disk = { location: "westeurope", diskSizeGB: 8, creationData: { createOption: "Empty" } };
  cloud.pageSize = 1;
  for (const name of ["a", "b"]) await client.disks.beginCreateOrUpdateAndWait("g", name, disk, polling);
  const names: unknown[] = [];
  for await (const { name } of client.disks.listByResourceGroup("g")) names.push(name);
  expect(names).toEqual(["a", "b"]);
  cloud.failure = { code: "DiskProcessingError", message: "try later" };
  await expect(client.disks.beginDeleteAndWait("g", "a", polling)).rejects.toThrow("DiskProcessingError");

  const management = new Management(new CloudHttp("slave-000"), {
    url: endpoint,
    metadata: `${cloud.http.url}/metadata`,
    clientId: "me",
  });
  await management.call(`${cloud.http.url}${disks}/a?api-version=1`, { volume: "a", method: "GET" });
  const tokenRequests = cloud.http.requests
    .filter(({ path }) => path.includes("/token"))
    .map(({ path, query, headers }) => ({
      path: path.replace(/\/$/, ""),
      query: Object.fromEntries(query),
      metadata: headers.metadata,
    }));
  expect(tokenRequests).toHaveLength(2);
  expect(tokenRequests[1]).toEqual(tokenRequests[0]);
});

test("the driver reads its machine from the metadata service", async () => {
  expect(await ownMachine(new CloudHttp("slave-000"), `${cloud.http.url}/metadata`)).toEqual({
    id: `${group}/providers/Microsoft.Compute/virtualMachineScaleSets/my_pool/virtualMachines/4`,
    location: "westeurope",
    zone: "2",
    group,
  });
});

const disk = { location: "westeurope", properties: { creationData: { createOption: "Empty" } } };
const valid = { method: "PUT", url: `${disks}/a?api-version=2024-03-02`, body: disk, response: { status: 202 } };

test.each<[Partial<Exchange>, string]>([
  [{ url: `${disks}/a/b?api-version=2024-03-02` }, "there is no such operation"],
  [{ url: `${disks}/a?api-version=2020-01-01` }, 'api-version: "2020-01-01" is not 2024-03-02'],
  [{ url: `${valid.url}&force=1` }, "there is no query parameter force"],
  [{ body: { ...disk, location: undefined } }, "request.location is required"],
  [{ body: { ...disk, properties: { diskSizeGb: 1, ...disk.properties } } }, "diskSizeGb is not in the model Disk"],
  [{ body: { ...disk, managedBy: "x" } }, "request.managedBy is read-only"],
  [{ body: { ...disk, sku: { name: "Fast" } } }, '"Fast" is not one of Standard_LRS'],
  [{ response: { status: 200, body: { ...disk, zones: [1] } } }, "response.zones[0]: 1 is not a String"],
  [{ response: { status: 206 } }, "the operation never returns 206"],
  [{ response: { status: 409, body: {} } }, "lacks error.code"],
])("validation rejects %j", (change, problem) => {
  expect(api.problems([{ ...valid, ...change }])).toEqual([expect.stringContaining(problem)]);
});
