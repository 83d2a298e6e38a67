import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { exec } from "../cli/host/exec";

const cgroups = "/sys/fs/cgroup";

/** The folder of a container's memory cgroup. */
function memoryGroup(containerId: string, pid: string): string {
  const lines = readFileSync(`/proc/${pid}/cgroup`, "utf8").split("\n");
  // cgroup v1 has a memory hierarchy. v2 has a unified one, whose line starts with "0::".
  const version1 = lines.find((line) => line.split(":")[1]?.split(",").includes("memory"));
  const line = version1 ?? lines.find((candidate) => candidate.startsWith("0::")) ?? "";
  // A machine's systemd moves itself into a child cgroup.
  const parts = line.split(":").slice(2).join(":").split("/");
  const own = parts.slice(0, parts.findIndex((part) => part.includes(containerId)) + 1);
  return join(cgroups, version1 ? "memory" : "", ...own);
}

/** A cgroup's working set in bytes: its usage minus the inactive page cache. */
function workingSet(group: string): number {
  const version1 = existsSync(join(group, "memory.usage_in_bytes"));
  const used = Number(readFileSync(join(group, version1 ? "memory.usage_in_bytes" : "memory.current"), "utf8"));
  const key = version1 ? "total_inactive_file" : "inactive_file";
  const inactive = new RegExp(`^${key} (\\d+)$`, "m").exec(readFileSync(join(group, "memory.stat"), "utf8"))?.[1];
  if (inactive === undefined) throw new Error(`${group}/memory.stat has no ${key}`);
  return used - Number(inactive);
}

/**
 * Each machine's working set in MB, as `docker stats` computes it. Reads the cgroups directly, because a
 * sandboxed engine may report no statistics. A machine's figure includes its nested containers.
 */
export async function workingSetMb(stack: string): Promise<Record<string, number>> {
  const filters = ["--filter", `label=drover.stack=${stack}`];
  const ids = (await exec("docker", ["ps", "-q", ...filters], { timeoutMs: 10_000 })).trim().split("\n");
  const format = "{{.Config.Hostname}} {{.Id}} {{.State.Pid}}";
  const lines = (await exec("docker", ["inspect", "-f", format, ...ids], { timeoutMs: 10_000 })).trim().split("\n");
  const machines = lines
    .map((line) => line.split(" "))
    .filter(([hostname]) => hostname !== "front-door")
    .map(([hostname = "", id = "", pid = ""]): [string, number] => [hostname, workingSet(memoryGroup(id, pid)) / 1e6]);
  return Object.fromEntries(machines);
}

/** Memory of all machines of a local stack together in MB. */
export async function totalMb(stack: string): Promise<number> {
  return Object.values(await workingSetMb(stack)).reduce((sum, mb) => sum + mb, 0);
}
