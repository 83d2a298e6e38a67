import { isDeepStrictEqual } from "node:util";
import { expect, it } from "vitest";
import { type Built, build, configText, containers, machineParts, machineUnits, secrets, shipped } from "./program";

const email = { server: "smtp.example.org:587", from: "a@example.org", to: ["b@example.org"], username: "a" };
const alerts = { webhook: "https://example.org/the-token", email: { ...email, password: "the-password" } };
const on = { "drover:monitoring": true, "drover:alerts": alerts };

const monitoring = /prometheus|alertmanager|node-exporter|expected-slaves|(heal|zookeeper)-metrics/;

/** The names of the resources of `before` whose inputs differ in `after`. */
function changed(before: Built, after: Built): string[] {
  const differs = ([key, { inputs }]: [string, { inputs: object }]) =>
    JSON.stringify(after.resources.get(key)?.inputs) !== JSON.stringify(inputs);
  return [...new Set([...before.resources].filter(differs).map(([, { name }]) => name))].sort();
}

it.each(["local", "ci", "secure"])("%s has no resource and no image for monitoring", async (stack) => {
  expect(JSON.stringify([...(await build(stack)).resources])).not.toMatch(monitoring);
});

it("turning monitoring on replaces no machine, and keeps credentials secret", async () => {
  const before = await build("secure");
  const after = await build("secure", { ...shipped("secure"), ...on });
  expect([...after.resources.keys()].filter((key) => !before.resources.has(key) && !monitoring.test(key))).toEqual([]);
  const kinds = changed(before, after).map((name) => name.replace(/-ops\d+$|^(ops|slave-)\d+-/, ""));
  expect([...new Set(kinds)].sort()).toEqual([
    "chronos",
    "config",
    "config-server",
    "console",
    "edge",
    "haproxy",
    "ready",
    "tidy",
  ]);
  const [old, now] = [machineParts(before, "slave-000"), machineParts(after, "slave-000")];
  expect([...now.keys()].filter((name) => !isDeepStrictEqual(old.get(name), now.get(name)))).toEqual(["node-exporter"]);
  expect(now.get("node-exporter")?.images).toEqual(["drover/node-exporter:0123456789ab"]);
  const config = containers(after).get("prometheus-ops100")?.uploads?.[0]?.content ?? "";
  const passwords = [...config.matchAll(/password: "?(\w+)/g)].map(([, password = ""]) => password);
  expect(passwords).not.toEqual([]);
  const hidden = ["the-token", "the-password", secrets.sshPrivateKey, ...passwords];
  const exposed = [...after.resources.values()].flatMap(({ name, inputs, secret }) =>
    Object.keys(inputs)
      .filter((key) => !secret.has(key) && hidden.some((text) => JSON.stringify([inputs[key]]).includes(text)))
      .map((key) => `${name}.${key}`),
  );
  expect(exposed).toEqual([]);
});

it("scaling a monitored cluster restarts no service", async () => {
  const withSlaves = (slaves: number) => build("ci", { ...shipped("ci"), ...on, "drover:slaves": slaves });
  const [before, after] = [await withSlaves(1), await withSlaves(2)];
  expect(changed(before, after)).toEqual(["ops100-config", "ready", "slaves", "tidy"]);
  const [old, now] = [machineParts(before, "ops100"), machineParts(after, "ops100")];
  const differing = [...now.values()].filter((part) => !isDeepStrictEqual(old.get(part.name), part));
  expect(differing.map(({ name }) => name)).toEqual(["expected-slaves"]);
});

it("members of a scale set get node-exporter, and are counted", async () => {
  const built = await build("azure");
  expect(machineUnits(built, "pool-slave")).toContain("drover-node-exporter.service");
  expect(configText(built, "ops100")).toContain("drover_scale_set_slaves_expected 3");
});
