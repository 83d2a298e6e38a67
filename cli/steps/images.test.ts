import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { version } from "../../node_modules/@pulumi/pulumi/package.json";
import { peerDependencies } from "../../package.json";
import { imageNames } from "../../stacks/settings/services";
import { pulumiVersion } from "../host/versions";
import { buildSequences } from "../images/build";
import { catalogue } from "../images/catalogue";
import { stackEnvironment } from "../pulumi/stack";
import { imagesUsedBy, unbuiltIn } from "./images";

const names = (specs: readonly { name: string }[]) => specs.map(({ name }) => name);

it("builds neither the machine, the example apps nor replaced images for a cloud", () => {
  const environment = { ...stackEnvironment("azure"), monitoring: false, images: { zookeeper: "zookeeper:3.9" } };
  expect(names(imagesUsedBy(environment))).toEqual(imageNames.filter((name) => name !== "zookeeper"));
});

it("builds the whole image store for machines on Docker", () => {
  expect(names(imagesUsedBy(stackEnvironment("local")))).toEqual(expect.arrayContaining(["machine", "demo-nginx"]));
});

it("builds images that share Node.js in turn, and the slowest images first", () => {
  const sequences = buildSequences(catalogue).map(names);
  expect(sequences.flat().sort()).toEqual(names(catalogue).sort());
  expect(sequences.find((sequence) => sequence.includes("marathon"))).toContain("edge");
  expect(sequences.slice(0, 4).flat()).toEqual(expect.arrayContaining(["mesos", "machine", "zookeeper"]));
});

it("records an image as unbuilt until set-up has built it", () => {
  const host = { clone: "", cgroupVersion: 1, appImages: {} } as const;
  const old = { ...host, store: "store-1", images: { mesos: "mesos:1", edge: "edge:1" } };
  const next = { ...host, store: "store-2", images: { mesos: "mesos:1", edge: "edge:2" } };
  const previewed = { ...next, unbuilt: unbuiltIn(next, old, []) };
  expect(previewed.unbuilt).toEqual(["edge:2", "store-2"]);
  expect(unbuiltIn(next, previewed, [])).toEqual(["edge:2", "store-2"]);
  expect(unbuiltIn(next, previewed, ["edge:2"])).toEqual(["store-2"]);
});

it("uses one version of Pulumi for the CLI, its Go module and the SDK", () => {
  expect([version, peerDependencies["@pulumi/pulumi"]]).toEqual([pulumiVersion, `^${pulumiVersion}`]);
  expect(readFileSync("offline/pulumi/go.mod", "utf8")).toContain(`pulumi/pkg/v3 v${pulumiVersion}`);
});
