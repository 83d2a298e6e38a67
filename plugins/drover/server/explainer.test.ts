import { expect, it } from "vitest";
import { type ClusterSettings, configOf, settingsType } from "../../../stacks/cluster-resources";
import { summarize } from "../machine-config/summary";
import { Explainer } from "./explainer";
import { unknown } from "./values";

const urn = (type: string, name: string) => `urn:pulumi:dev::p::drover:index:Cluster$drover:index:${type}::${name}`;
const resource = (type: string, name: string) => ({ type: `drover:index:${type}`, urn: urn(type, name) });

function settings(args: Record<string, unknown>, environment = "dev", prefix = ""): ClusterSettings {
  const config = configOf({ slaves: 1, core: { ops100: { id: 1 } }, ...args });
  return { environment, prefixes: [prefix], config, overridden: [] };
}

const recorded = (inputs: object) => ({
  type: settingsType,
  urn: `::${settingsType}::settings`,
  inputs: { ...inputs },
});
const parts = (unit: string) => [{ name: "haproxy", units: { "haproxy.service": unit } }];
const slave = { role: "slave", machine: { hostname: "slave-000" }, machineId: "a" };
const olds = { ...slave, summary: summarize(parts("old")), behind: [] };
const config = resource("MachineConfig", "slave-000-config");

function started(wanted: ClusterSettings[], state: { type: string; urn: string }[]) {
  const lines: string[] = [];
  const explainer = new Explainer({ write: (_severity, text) => void lines.push(...text.trim().split("\n")) });
  explainer.start(wanted, state);
  const register = (news: object, before: object = olds) => {
    explainer.check(config.urn);
    explainer.diff(config.urn, before, { ...slave, parts: parts("old"), ...news });
  };
  return { explainer, register, lines };
}

const limited = settings({ limits: { haproxy: { memoryMb: 777 } } });
const unchanged = () => started([settings({})], [recorded(settings({})), config]);

it("reports a change once, although Pulumi compares the resource twice", () => {
  const { register, lines } = started([limited], [recorded(settings({})), config]);
  register({ parts: parts("new") });
  register({ parts: parts("new") });
  expect(lines).toEqual(["slave-000: restart haproxy (limits.haproxy)"]);
});

it("does not blame a setting that is only written out with its default", () => {
  const { register, lines } = started([settings({ limits: { haproxy: {} } })], [recorded(settings({})), config]);
  register({ parts: parts("new") });
  expect(lines).toEqual(["slave-000: restart haproxy (new Drover release or unfinished update)"]);
});

it.each([
  ["encrypted", { ciphertext: "v1:a" }],
  ["invalid in this release", { "drover:retired": "1" }],
])("gives no cause when the recorded settings are %s", (_state, unreadable) => {
  const { register, lines } = started([limited], [recorded({ ...settings({}), config: unreadable }), config]);
  register({ parts: parts("new") });
  expect(lines).toEqual(["slave-000: restart haproxy"]);
});

it("distinguishes a machine that is replaced from one whose id is only unknown", () => {
  const updated = unchanged();
  updated.register({ machineId: unknown });
  expect(updated.lines).toEqual([]);

  const replaced = unchanged();
  replaced.explainer.diff(config.urn, olds, { ...slave, machineId: unknown });
  replaced.register({ machineId: unknown, parts: parts("new") });
  expect(replaced.lines).toEqual(["slave-000: replace (requested, or unfinished update)"]);
});

it("reports a slave that missed an update", () => {
  const { register, lines } = unchanged();
  register({}, { ...olds, behind: ["slave-000"] });
  expect(lines).toEqual(["slave-000: update in place (it missed an earlier update)"]);
});

it("reports the machines of a release without configurations, and nothing for a new cluster", () => {
  expect(started([settings({})], [resource("ClusterReady", "ready")]).lines).toEqual([
    "ops100: update in place (new Drover release)",
    "slave-000: update in place (new Drover release)",
  ]);
  expect(started([settings({})], []).lines).toEqual([]);
});

it("names the cluster when a program has several", () => {
  const [shop, test] = [settings({}, "dev", "shop/"), settings({}, "dev-test", "test/")];
  const { lines } = started([shop, settings({ slaves: 2 }, "dev-test", "test/")], [recorded(shop), recorded(test)]);
  expect(lines).toEqual(["test/slave-001: add (slaves)"]);
});
