import { join } from "node:path";
import { shellCommand } from "@drover/lib/ssh/shell";
import { docker } from "@drover/lib/test/image";
import { exec } from "../../../cli/host/exec";

/** The stages of image/Dockerfile that are root file systems. */
export type System = "server" | "stock" | "ready" | "azure" | "openstack" | "workstation";

export async function buildStage(stage: System | "hypervisor" | "qemu"): Promise<string> {
  const tag = `drover-test/${stage}`;
  await docker("build", "--quiet", "--network=host", `--target=${stage}`, `--tag=${tag}`, join(__dirname, "image"));
  return tag;
}

/** Pipes one Docker command's output into another. */
export async function pipeDocker(from: readonly string[], to: readonly string[]): Promise<void> {
  const pipeline = [from, to].map((args) => shellCommand(["docker", ...args])).join(" | ");
  await exec("bash", ["-o", "pipefail", "-c", pipeline], { timeoutMs: 900_000 });
}

const disks: Partial<Record<System, Promise<string>>> = {};

/** The volume with a system's root disk. It is built once, and replaces the disks of earlier builds. */
export function rootDisk(system: System, hypervisor: string): Promise<string> {
  disks[system] ??= buildDisk(system, hypervisor);
  return disks[system];
}

async function buildDisk(system: System, hypervisor: string): Promise<string> {
  const image = await buildStage(system);
  const id = await docker("image", "inspect", "--format={{.Id}}", image);
  const [volume, label] = [`drover-test-guest-${id.slice(-12)}`, `drover.cache=${system}-disk`];
  const existing = (await docker("volume", "ls", "--quiet", `--filter=label=${label}`)).split("\n");
  for (const old of existing.filter((name) => name && name !== volume)) await docker("volume", "rm", old);
  await docker("volume", "create", `--label=${label}`, volume);
  const withDisk = ["run", "--rm", "--network=none", `--volume=${volume}:/disk`];
  if ((await docker(...withDisk, hypervisor, "ls", "/disk")).includes("root")) return volume;
  const container = await docker("create", image);
  try {
    await pipeDocker(["export", container], [...withDisk, "--interactive", hypervisor, "make-disk"]);
  } finally {
    await docker("rm", container);
  }
  return volume;
}
