import { join } from "node:path";
import { machinePlanVariable } from "../../stacks/cluster-resources";
import { readIfExists, withTemporaryFolder } from "../host/files";

/** Runs Pulumi, and collects what the provider says about each machine instead of letting Pulumi print it. */
export function withMachinePlan(run: () => Promise<number>): Promise<{ code: number; plan: string }> {
  return withTemporaryFolder("preview", async (folder) => {
    const file = join(folder, "machines");
    process.env[machinePlanVariable] = file;
    const code = await run().finally(() => delete process.env[machinePlanVariable]);
    const lines = foldMachines(readIfExists(file)?.split("\n") ?? []).map((line) => `    ${line}\n`);
    return { code, plan: lines.length > 0 ? `Machines:\n${lines.join("")}\n` : "" };
  });
}

const byNumber = new Intl.Collator("en", { numeric: true }).compare;

/** Merges lines such as "slave-000: restart edge (domain)" until no two have the same actions and causes. */
export function foldMachines(lines: readonly string[]): string[] {
  const byCause = new Map<string, { machine: string; actions: Set<string>; why: string }>();
  for (const line of lines) {
    const [, machine, actions = "", why = ""] = /^(.+?): ([^(]+?)( \(.*\))?$/.exec(line) ?? [];
    if (!machine) continue;
    const group = byCause.get(machine + why) ?? { machine, actions: new Set(), why };
    for (const action of actions.split(", ")) group.actions.add(action);
    byCause.set(machine + why, group);
  }
  const byChange = new Map<string, string[]>();
  for (const { machine, actions, why } of byCause.values()) {
    const change = [...actions].sort().join(", ") + why;
    const machines = byChange.get(change) ?? [];
    machines.push(machine);
    byChange.set(change, machines);
  }
  return [...byChange].map(([change, machines]) => `${ranges(machines)}: ${change}`).sort(byNumber);
}

/** Writes three or more consecutive names as "slave-000 to slave-002". */
function ranges(names: readonly string[]): string {
  const runs: string[][] = [];
  let next = "";
  for (const name of names.toSorted(byNumber)) {
    if (name === next) runs.at(-1)?.push(name);
    else runs.push([name]);
    next = name.replace(/\d+$/, (digits) => String(Number(digits) + 1).padStart(digits.length, "0"));
  }
  return runs.map((run) => (run.length > 2 ? `${run[0]} to ${run.at(-1)}` : run.join(", "))).join(", ");
}
