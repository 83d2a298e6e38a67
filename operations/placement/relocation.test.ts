import { empty, putApp } from "@drover/lib/marathon/dry-run";
import type { PodStatus } from "@drover/lib/marathon/pod-types";
import type { App } from "@drover/lib/marathon/types";
import type { AgentEntry } from "@drover/lib/mesos/operator";
import type { Resource } from "@drover/lib/mesos/types";
import { expect, it } from "vitest";
import { strandedWorkloads, workloadsOf } from "./relocation";

const scalar = (name: string, value: number, role = "*"): Resource => ({
  name,
  type: "SCALAR",
  scalar: { value },
  role,
});
const ports = (begin: number, end = begin): Resource => ({
  ...{ name: "ports", type: "RANGES", role: "*" },
  ranges: { range: [{ begin, end }] },
});
const usual = [scalar("cpus", 4), scalar("mem", 1024), scalar("disk", 1000), ports(31_000, 31_009)];

function agent(hostname: string, allocated: Resource[] = [], more: Partial<AgentEntry> = {}): AgentEntry {
  const attributes = [{ name: "rack", type: "TEXT" as const, text: { value: `rack-${hostname}` } }];
  return {
    agent_info: { id: { value: hostname }, hostname, attributes },
    active: true,
    total_resources: usual,
    allocated_resources: allocated.map((resource) => ({ ...resource, allocation_info: { role: "*" } })),
    ...more,
  };
}

/** An app as Marathon lists it, with a task on each host; `z` is the slave that leaves. */
function app(definition: object, hosts = "z", id = "/web"): App {
  const spec = putApp(empty, { id, cmd: "sleep 1", cpus: 1, mem: 100, ...definition }).specs.get(id);
  return { ...spec, tasks: [...hosts].map((host) => ({ host, state: "TASK_RUNNING" })) } as App;
}

function stranded(others: AgentEntry[], apps: App[], pods: PodStatus[] = []): string[] {
  return strandedWorkloads([...others, agent("z")], workloadsOf(apps, pods), new Set(["z"])).map(
    ({ id, reasons }) => `${id} ${reasons}`,
  );
}

const unique = { constraints: [["hostname", "UNIQUE"]] };
const fixedPort = { requirePorts: true, portDefinitions: [{ port: 31_005 }] };

it.each<[string, AgentEntry[], App[], string]>([
  ["a UNIQUE sibling on the only other slave", [agent("a")], [app(unique, "az")], "/web UnfulfilledConstraint"],
  [
    "an attribute that only its slave has",
    [agent("a")],
    [app({ constraints: [["rack", "IS", "rack-z"]] })],
    "/web UnfulfilledConstraint",
  ],
  [
    "CPUs that are free only in sum",
    [agent("a", [scalar("cpus", 2)]), agent("b", [scalar("cpus", 2)])],
    [app({ cpus: 3 })],
    "/web InsufficientCpus",
  ],
  ["capacity for only one of two instances", [agent("a")], [app({ mem: 600 }, "zz")], "/web InsufficientMemory"],
  [
    "capacity for only one of two apps",
    [agent("a")],
    [app({ disk: 600 }), app({ disk: 600 }, "z", "/db")],
    "/db InsufficientDisk",
  ],
  ["a host port that is taken", [agent("a", [ports(31_004, 31_006)])], [app(fixedPort)], "/web InsufficientPorts"],
  [
    "a role without resources elsewhere",
    [agent("a")],
    [app({ role: "gold", acceptedResourceRoles: ["gold"] }, "z", "/gold/web")],
    "/gold/web UnfulfilledRole",
  ],
  [
    "CPUs reserved for another role",
    [agent("a", [], { total_resources: [scalar("cpus", 4, "gold"), ...usual.slice(1)] })],
    [app({})],
    "/web InsufficientCpus",
  ],
  ["only a drained slave to go to", [agent("a", [], { deactivated: true })], [app({})], "/web "],
])("a task is stranded by %s", (_what, others, apps, expected) => {
  expect(stranded(others, apps)).toEqual([expected]);
});

it.each<[string, AgentEntry[], App[]]>([
  ["a UNIQUE app has a free slave", [agent("a"), agent("b")], [app(unique, "az")]],
  ["the task fits exactly", [agent("a", [scalar("cpus", 2.9), scalar("cpus", 0.1)])], [app({})]],
  ["other ports are taken", [agent("a", [ports(31_000, 31_004)])], [app(fixedPort)]],
  [
    "the constrained app is placed first",
    [agent("a"), agent("b")],
    [app({ cpus: 4 }), app({ cpus: 3, constraints: [["rack", "IS", "rack-a"]] }, "z", "/db")],
  ],
  ["the full slaves keep their tasks", [agent("a", [scalar("cpus", 4)])], [app({ cpus: 4 }, "a")]],
])("nothing is stranded when %s", (_what, others, apps) => expect(stranded(others, apps)).toEqual([]));

it("a pod needs capacity for its containers and its executor", () => {
  const container = { name: "main", resources: { cpus: 1, mem: 10 }, exec: { command: { shell: "sleep 1" } } };
  const pod = {
    spec: { id: "/pair", containers: [container, { ...container, name: "side" }] },
    instances: [{ agentHostname: "z", status: "STABLE" }],
  } as PodStatus;
  expect(stranded([agent("a", [scalar("cpus", 2)])], [], [pod])).toEqual(["/pair InsufficientCpus"]);
  expect(stranded([agent("a", [scalar("cpus", 1)])], [], [pod])).toEqual([]);
});
