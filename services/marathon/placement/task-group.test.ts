import { readPod } from "@drover/lib/marathon/model/pod-request";
import { expect, it } from "vitest";
import { taskGroup } from "./task-group";

const argv = ["serve", "--fast"];
const image = { kind: "DOCKER", id: "web" };

it.each([
  ["is the program without an image", { exec: { command: { argv } } }, "serve"],
  ["goes to an image's entrypoint", { image, exec: { command: { argv } } }, undefined],
  ["can override the entrypoint", { image, exec: { command: { argv }, overrideEntrypoint: true } }, "serve"],
])("a container's argv %s", (_, fields, program) => {
  const definition = { id: "a", containers: [{ name: "c", resources: {}, ...fields }] };
  const spec = { ...readPod(definition, { role: "*", features: new Set() }, new Map()), version: "1" };
  const ids = { instanceId: "a.instance-1", frameworkId: "f", agentId: "s", host: "h" };
  const placement = { spec, ...ids, containers: [], hostPorts: [], resources: [] };
  const { command } = taskGroup(placement, { mesosBridgeName: "bridge" }).task_group.tasks[0] ?? {};
  expect([command?.shell, command?.value, command?.arguments]).toEqual([false, program, argv]);
});
