import { expect, it } from "vitest";
import type { StateResource } from "../pulumi/state";
import { removalList } from "./down";

const resource = (type: string, name: string, more: Partial<StateResource> = {}): StateResource => ({
  urn: `urn:pulumi:ci::drover::${type}::${name}`,
  type,
  id: name,
  ...more,
});

it("groups deleted resources by type, and omits logical, dependent and retained ones", () => {
  const container = "docker:index/container:Container";
  const resources = [
    resource("pulumi:providers:docker", "ops100"),
    resource("drover:index:Identity", "identity"),
    resource(container, "slave-000"),
    resource(container, "ops100"),
    resource(container, "ops100-seed", { inputs: { mustRun: false } }),
    resource(container, "zookeeper-ops100", { deletedWith: "ops100" }),
    resource("azure-native:compute:Disk", "data", { retainOnDelete: true }),
  ];
  const left = [{ kind: "network", id: "1", name: "drover-ci-network", stack: "ci", project: "" } as const];
  expect(removalList(resources, left)).toEqual([
    "Container: ops100, slave-000",
    "network not in the state: drover-ci-network",
  ]);
});
