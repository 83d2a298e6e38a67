import { SshConnection, type SshTarget } from "@drover/lib/ssh/connection";
import { beforeEach, expect, it, vi } from "vitest";
import type { ScaleSetInputs } from "../../../operations/drain/scale-set-change";
import { recordedResources } from "../../../stacks/recorded-state";
import { mockConnection } from "../test/mock-cluster";
import { updateOf } from "../test/operation";
import { checkPools } from "./pool-guard";

vi.mock("../../../stacks/recorded-state");

const profile = { osProfile: { customData: "a" }, extensionProfile: { extensions: [{ name: "secrets" }] } };
const big = { sku: { name: "small", capacity: 3 }, zones: ["1"], virtualMachineProfile: profile };
const withProfile = (changes: object) => ({ ...big, virtualMachineProfile: { ...profile, ...changes } });
const withCapacity = (capacity: number) => ({ ...big, sku: { ...big.sku, capacity } });

beforeEach(() => {
  const slaves = [{ hostname: "big-000001", address: "10.0.0.20", volumes: ["db#data#1"], isRegistered: true }];
  vi.spyOn(SshConnection, "connect").mockResolvedValue(mockConnection(() => ({ slaves })));
  const urn = "urn:pulumi:test::drover::drover:clouds:AzureCloud$azure-native:compute:VirtualMachineScaleSet::pool-";
  vi.mocked(recordedResources).mockResolvedValue([
    { urn: `${urn}big`, inputs: withProfile({ addedByTheProvider: true }) },
    { urn: `${urn}other`, inputs: big },
  ]);
});

/** Every update here also removes the pool `other`, which has no volumes. */
async function refusalOf(wanted: ScaleSetInputs | undefined, deleteData: string[] = []): Promise<string> {
  const core = [{ hostname: "ops1", address: "10.0.0.10" } as SshTarget];
  const args = { stack: "test", qualifiedStack: "test", prefixes: [""], core, timeoutSeconds: 0 };
  const scaleSets: Record<string, ScaleSetInputs> = wanted ? { big: wanted } : {};
  return (await checkPools({ ...args, scaleSets }, () => {}, updateOf(1, { deleteData }))).refusal;
}

it.each([
  ["a scale-in", withCapacity(2)],
  ["another machine size", { ...big, sku: { name: "large", capacity: 3 } }],
  ["new user data", withProfile({ osProfile: { customData: "b" } })],
  ["a removed extension", withProfile({ extensionProfile: { extensions: [] } })],
  ["another zone", { ...big, zones: ["1", "2"] }],
  ["the pool's removal", undefined],
])("rejects %s unless the update names the pool", async (_, wanted) => {
  expect(await refusalOf(wanted)).toMatch(/^[^\n]*"data" of app \/db.*--delete-data pool:big[^\n]*$/);
  expect(await refusalOf(wanted, ["pool:big"])).toBe("");
});

it.each([
  ["no change", big],
  ["a scale-out", withCapacity(4)],
])("allows %s", async (_, wanted) => {
  expect(await refusalOf(wanted)).toBe("");
});

it.each([
  ["change spot", withProfile({ priority: "Spot" })],
  ["remove a zone", { ...big, zones: ["2"] }],
])("cannot %s, even with permission to delete data", async (change, wanted) => {
  expect(await refusalOf(wanted, ["pool:big"])).toContain(`cannot ${change} in the existing pool big`);
});
