import { readFileSync } from "node:fs";
import { edgePort, mesosAgentPort, volumesPort } from "@drover/lib/ports";
import { expect, it } from "vitest";
import { openPorts } from "../../templates/firewall/open-ports";
import { rowOf } from "../../templates/firewall/test/port-rows";
import { build, containers, shipped } from "./program";

it("the table of open ports lists each service at its health check's port", async () => {
  const services = [...containers(await build("local", shipped("local"))).values()].flatMap(({ name, healthcheck }) => {
    const port = /\/dev\/tcp\/[\d.]+\/(\d+)/.exec(healthcheck?.tests.join(" ") ?? "")?.[1];
    return port ? [["core", name, port] as const] : [];
  });
  expect(services.length).toBeGreaterThan(20);
  const onSlaves = [
    ["slave", "mesos-agent", String(mesosAgentPort)],
    ["slave", "edge", String(edgePort)],
    ["slave", "volumes", String(volumesPort)],
  ] as const;
  for (const [machine, name, port] of [...services, ...onSlaves]) {
    expect(rowOf(machine, port)?.service, `${name} at ${port}`).toBe(name);
  }
});

it("docs/security.md has the table that the firewall is generated from", () => {
  const rows = readFileSync("docs/security.md", "utf8")
    .split("\n")
    .map((line) => line.split("|").map((cell) => cell.trim()))
    .filter(([, machine = ""]) => ["core", "slave"].includes(machine))
    .map(([, machine, port, service, reachedFrom]) => ({ machine, port, service, reachedFrom }));
  expect(rows).toEqual(openPorts);
});
