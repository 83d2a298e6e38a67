import type { Exchange } from "@drover/lib/test/azure/arm-api";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { driverApi } from "../../test/azure-api";
import { endpoint, group, MockAzure } from "../../test/mock-azure";
import { CloudHttp } from "../http-call";
import { Management, ownMachine } from "./management";

const api = await driverApi();
const disks = `${group}/providers/Microsoft.Compute/disks`;

let cloud: MockAzure;

beforeEach(async () => {
  cloud = await MockAzure.open();
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await cloud.http.close();
});

it("the driver logs in with the machine's managed identity", async () => {
  // Replaces the address of the metadata service.
  vi.stubEnv("AZURE_POD_IDENTITY_AUTHORITY_HOST", cloud.http.url);
  const args = { url: endpoint, subscription: "s", clientId: "me", httpClient: cloud.httpClient };
  const management = new Management(new CloudHttp("slave-000"), args);
  expect(await management.find("a", ({ disks }) => disks.get("g", "a"))).toBeUndefined();
  const [login, request] = cloud.http.requests;
  expect(Object.fromEntries(login?.query ?? [])).toMatchObject({ client_id: "me", resource: endpoint });
  expect(request?.headers.authorization).toBe("Bearer for me");
});

it("the driver reads its machine from the metadata service", async () => {
  expect(await ownMachine(new CloudHttp("slave-000"), `${cloud.http.url}/metadata`)).toEqual({
    id: `${group}/providers/Microsoft.Compute/virtualMachineScaleSets/my_pool/virtualMachines/4`,
    location: "westeurope",
    zone: "2",
    subscription: "s",
    group: "g",
  });
});

const disk = { location: "westeurope", properties: { creationData: { createOption: "Empty" } } };
const valid = { method: "PUT", url: `${disks}/a?api-version=2024-03-02`, body: disk, response: { status: 202 } };

it.each<[Partial<Exchange>, string]>([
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
