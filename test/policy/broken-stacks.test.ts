import { describe, expect, it } from "vitest";
import { unknown } from "../../policy/resource";
import { type Rule, violations } from "../../policy/rule";
import { rules } from "../../policy/rules";
import { ruleNames } from "../../stacks/policy-schema";
import {
  configured,
  edgePart,
  limited,
  openRule,
  slave,
  withInputs,
  without,
  withResource,
} from "./broken-stacks/break";
import { brokenContainers } from "./broken-stacks/containers";
import { brokenMachines } from "./broken-stacks/machines";
import { brokenRights } from "./broken-stacks/rights";
import { brokenWholes } from "./broken-stacks/whole";
import { azure, openStack, resource, type TestStack, userData } from "./stacks";

/** The pack's messages for a stack, each after its rule's name. */
function found({ resources, environment, recorded }: TestStack): string[] {
  const told = (rule: Rule) => violations([rule], resources, { environment, recorded });
  return rules.flatMap((rule) => told(rule).map(({ message }) => `${rule.name}: ${message}`));
}
const broken = [...brokenMachines, ...brokenContainers, ...brokenRights, ...brokenWholes];

describe("a broken stack", () => {
  it.each(broken)("%s", (_what, stack, messages) => {
    expect(found(stack)).toEqual(messages);
  });

  it("exists for every rule", () => {
    const heard = new Set(broken.flatMap(([, , messages]) => messages.map((message) => message.split(":")[0])));
    expect([...heard].sort()).toEqual([...ruleNames].sort());
    expect(rules.map(({ name }) => name)).toEqual(ruleNames);
  });
});

describe("a compliant stack", () => {
  it.each([
    ["OpenStack", openStack()],
    ["Azure", azure()],
  ])("on %s has no violations", (_cloud, stack) => {
    expect(found(stack)).toEqual([]);
  });

  it("may have parts that a preview does not know", () => {
    expect(found(configured(unknown, edgePart(limited)))).toEqual([]);
    expect(found(withInputs(openStack(), "slave-001-config", { parts: unknown }))).toEqual([]);
  });

  it("may have public keys and public files in both user data and a configuration", () => {
    const files = [
      { path: "/home/drover/.ssh/authorized_keys", content: "ssh-ed25519 AAAAC3NzaC1 drover\n", permissions: "0600" },
      { path: "/usr/local/sbin/drover-boot", content: "#!/bin/sh\nset -eu\n", permissions: "0755" },
    ];
    const stack = slave(userData({ write_files: files }));
    expect(found(withInputs(stack, "slave-001-config", { parts: [{ name: "both", files }] }))).toEqual([]);
  });

  it("may use an image tag or an unrestricted credential that its environment permits", () => {
    const { policy } = openStack().environment;
    const credential = resource("openstack:identity/applicationCredential:ApplicationCredential", "volumes", {});
    const allowing = openStack({
      policy: { ...policy, imagesByTag: ["zookeeper:3.8.6"], credentialWithoutRules: true },
    });
    const listed = withInputs(allowing, "zookeeper-ops110", { image: "zookeeper:3.8.6" });
    expect(found(withResource(listed, credential))).toEqual([]);
    const environment = { ...listed.environment, purpose: "test" as const, policy };
    expect(found({ ...listed, environment }).filter((line) => line.startsWith("pinned"))).toEqual([]);
  });

  it("may delete or replace the data volumes that it names, and no others", () => {
    const { environment } = openStack();
    const changed = withInputs(without(openStack(), "ops120-data"), "ops110-data", { availabilityZone: "a" });
    const rulesBroken = (...deleteData: `disk:${string}`[]) =>
      found({ ...changed, environment: { ...environment, policy: { ...environment.policy, deleteData } } }).map(
        (line) => line.split(":")[0],
      );
    expect(rulesBroken("disk:ops110", "disk:ops120")).toEqual([]);
    expect(rulesBroken("disk:ops110")).toEqual(["removals"]);
    expect(rulesBroken("disk:ops120")).toEqual(["replaced-data"]);
  });

  it("may do what its environment permits", () => {
    const policy = {
      openPorts: [22],
      dockerSocket: ["zookeeper"],
      privileged: ["zookeeper"],
      encryptedVolumeTypes: ["luks", "fast"],
      confirmRemoval: true,
    };
    const listed = openStack({ policy }).environment;
    const may = (stack: TestStack) =>
      found({ ...stack, environment: listed }).filter((line) => /^(open|docker|privil|encry|remov|repla)/.test(line));
    const onlySsh = without(openRule({ remoteIpPrefix: "0.0.0.0/0" }), "front-443", "mesos-master-ops110");
    const zookeeper = { envs: [], privileged: true, volumes: [{ hostPath: "/run/docker.sock", containerPath: "/s" }] };
    expect(may(withInputs(onlySsh, "zookeeper-ops110", zookeeper))).toEqual(
      [
        "docker-socket: container mesos-agent reaches the Docker engine by /var/run/docker.sock: list it in drover:policy.dockerSocket if it must",
      ].flatMap((line) => [line, line, line]),
    );
    const slaves = ["slave-000", "slave-001", "slave-002"].flatMap((name) => [name, `${name}-config`]);
    const gone = without(openStack(), ...slaves, "ops120-data", "front-443");
    expect(may(withInputs(gone, "ops110-data", { availabilityZone: "a" }))).toEqual([]);
  });
});
