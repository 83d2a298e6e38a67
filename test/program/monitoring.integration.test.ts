import { expect, it } from "vitest";
import { type Built, build, containers, ofType, secrets, shipped } from "./program";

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

it("turning monitoring on changes no machine, and keeps credentials secret", async () => {
  const before = await build("secure");
  const after = await build("secure", { ...shipped("secure"), ...on });
  expect([...after.resources.keys()].filter((key) => !before.resources.has(key) && !monitoring.test(key))).toEqual([]);
  expect([...new Set(changed(before, after).map((name) => name.replace(/-ops\d+$|^ops\d+-/, "")))]).toEqual([
    "chronos",
    "config-server",
    "console",
    "edge",
    "haproxy",
    // The files include the list of images that the clean-up spares.
    "secrets",
    "ready",
  ]);
  expect(ofType(after, "drover:index:InstalledService").get("node-exporter-slave-000")?.inputs.images).toEqual([
    "drover/node-exporter:0123456789ab",
  ]);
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
  expect(changed(await withSlaves(1), await withSlaves(2))).toEqual(["expected-slaves-ops100", "ready", "slaves"]);
});

it("members of a scale set get node-exporter in their user data, and are counted", async () => {
  const built = await build("azure");
  const [pool] = ofType(built, "azure-native:compute:VirtualMachineScaleSet").values();
  const profile = pool?.inputs.virtualMachineProfile as { osProfile: { customData: string } };
  expect(Buffer.from(profile.osProfile.customData, "base64").toString()).toContain("drover-node-exporter.service");
  const expected = ofType(built, "drover:index:InstalledService").get("expected-slaves-ops100");
  expect(JSON.stringify(expected?.inputs.service)).toContain("drover_scale_set_slaves_expected 3");
});
