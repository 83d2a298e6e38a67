import { expect, it } from "vitest";
import { environmentIn } from "../cli/config/environment";
import { resourceGroups } from "./clouds/azure";

function read(setting: string) {
  const warnings: string[] = [];
  const text = `config:\n  drover:slaves: 1\n  ${setting && `drover:${setting}`}\n`;
  return { environment: environmentIn("shop", text, (warning) => warnings.push(warning)), warnings };
}

it.each([
  ["engine: emulator", ""],
  ["engine: upstream", ""],
  ["masterCheck: light", ""],
  ["masterCheck: state", ""],
  ["images: { mesos-master: a/b:1, bind: a/c:1 }", "images: { bind: a/c:1 }"],
  ["images: { mesos-agent: a/b:1 }", ""],
  ["limits: { mesos-agent: { memoryMb: 512, cpus: 0.05 } }", ""],
  ["limits: { bind: { cpus: 0.05, memoryMb: 64 } }", "limits: { bind: { cpus: 0.1, memoryMb: 64 } }"],
  ["policy: { lookFirst: true }", "policy: { previewFirst: true }"],
  ["policy: { lookFirst: true, previewFirst: false }", "policy: { previewFirst: false }"],
  ["aptMirror: http://mirror.example/débian 12", "aptMirror: http://mirror.example/d%C3%A9bian%2012"],
  ["httpProxy: http://me:it's@proxy.example:3128/", "httpProxy: http://me:it%27s@proxy.example:3128/"],
])("accepts the former setting `%s` with one warning", (former, current) => {
  const { environment, warnings } = read(former);
  expect({ environment, warnings: [] }).toEqual(read(current));
  expect(warnings).toEqual([expect.stringMatching(/^stacks\/Pulumi\.shop\.yaml: line 3: drover:\S+ .*deprecated.*$/)]);
});

it.each(["engine: diesel", "limits: { bind: { cpus: 0.01 } }", "images: 3", "aptMirror: ftp://a b"])(
  "still rejects `%s`, which no release accepted",
  (setting) => expect(() => read(setting)).toThrow("cannot be used"),
);

it("only warns of core machines that share a zone when the rule core-zones is turned down", () => {
  const crowded = "zones: [a, b, c]\n  drover:core: { m1: { id: 1, zone: a }, m2: { id: 2, zone: a }, m3: { id: 3 } }";
  expect(() => read(crowded)).toThrow("in 2 of 3 zones");
  const { warnings } = read(`${crowded}\n  drover:policy: { levels: { core-zones: advisory } }`);
  expect(warnings).toEqual([expect.stringContaining("in 2 of 3 zones")]);
});

it("accepts an Azure resource group of 90 characters and keeps the slaves' group within that limit", () => {
  const name = "g".repeat(90);
  const { azure } = read(`azure: { location: x, resourceGroup: ${name}, image: { version: v1 } }`).environment;
  expect(resourceGroups("shop", azure?.resourceGroup)).toEqual({ main: name, slaves: `${"g".repeat(83)}-slaves` });
});

it("warns of policy.confirmRemoval while it is on, and keeps its effect", () => {
  for (const spelling of ["true", "yes"]) {
    const { environment, warnings } = read(`policy: { confirmRemoval: ${spelling} }`);
    expect(environment.policy.confirmRemoval).toBe(true);
    expect(warnings).toEqual([expect.stringMatching(/line 3: drover:policy.confirmRemoval is deprecated.*deleteData/)]);
  }
  expect(read("policy: { confirmRemoval: false }").warnings).toEqual([]);
});
