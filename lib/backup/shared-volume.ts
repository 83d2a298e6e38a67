import type { Readable } from "node:stream";
import { MesosOperator } from "../mesos/operator";
import { ClusterLink } from "../remote/link";
import { sharedVolume } from "../shared-volume";
import type { SshTarget } from "../ssh/connection";
import { machineTimeout } from "../ssh/timeouts";
import { type MachineAccess, onAnyCore, runScript, streamScript } from "./machine-access";
import type { VolumeSource } from "./save-volume";
import { needsTar } from "./slave-restic";
import type { VolumeFolder } from "./volume-folder";

const mountTimeoutMs = 120_000;

/**
 * Runs `command` on a core machine, while the volume is mounted.
 * @param root the path of the volume's root from the command's working directory
 */
export function inVolume(command: string, root: "." | "volume" = "."): string {
  return `parent=$(mktemp -d /run/drover-backup.XXXXXX)
at=$parent/volume
mkdir "$at"
trap 'cd /; umount "$at" 2>/dev/null || true; rmdir "$at" "$parent"' EXIT
trap '' PIPE
mount -t glusterfs localhost:/${sharedVolume.name} "$at"
grep -q " $at fuse.glusterfs " /proc/mounts
cd "${root === "." ? "$at" : "$parent"}"
${command}`;
}

/**
 * Archives the working directory. GNU tar exits with 1 when a file changes or disappears while it is read, which is
 * normal on a volume in use. Real failures exit with 2. A stable order lets restic deduplicate the archive.
 */
export const archiveCommand = "tar --numeric-owner --sort=name --exclude=./.trashcan -b 256 -cf - . || [ $? -eq 1 ]";

/** The first core machine that can mount the volume. */
export function machineWithVolume(core: readonly SshTarget[]): Promise<SshTarget> {
  return onAnyCore(core, async (machine) => {
    await runScript(machine, inVolume("true"), mountTimeoutMs);
    return machine;
  });
}

/** Streams the shared volume as a tar archive. GlusterFS has no snapshot here: each file is saved as it is when read. */
export async function readSharedVolume(core: readonly SshTarget[]): Promise<Readable> {
  return streamScript(await machineWithVolume(core), inVolume(archiveCommand));
}

/**
 * The volume on a slave that works; undefined without one. It is mounted once more, because the slave's own mount caches
 * nothing, and would send many requests for each file.
 */
export async function sharedFolder(access: MachineAccess): Promise<VolumeFolder | undefined> {
  const link = new ClusterLink(access.core);
  const agents = await new MesosOperator(link.dial, access.core).registeredAgents().finally(() => link.close());
  const connected = agents.flatMap(({ id: agentId, address, attributes, isConnected }) => {
    const hostname = attributes.find(({ name }) => name === "machine")?.text?.value ?? address;
    return isConnected ? access.slave({ hostname, address, agentId }) : [];
  });
  const probe = `[ "$(docker inspect -f '{{.State.Running}}' volumes)" = true ]`;
  const machine = await onAnyCore(connected.slice(0, 3), async (slave) => {
    await runScript(slave, probe, mountTimeoutMs);
    return slave;
  }).catch(() => undefined);
  if (!machine) return undefined;
  const servers = access.core.map(({ address }) => `--volfile-server=${address}`).join(" ");
  return {
    machine,
    open: `source=/run/$name
mkdir -m 700 "$source"
timeout ${machineTimeout(mountTimeoutMs / 1000)} glusterfs ${servers} --volfile-id=/${sharedVolume.name} --fuse-mountopts=nodev,nosuid --log-file=/dev/null "$source" 3<&- &&
  grep -q " $source fuse.glusterfs " /proc/mounts || ${needsTar(`${machine.hostname} cannot mount it`)}`,
    close: `umount -l "/run/$name" 2>/dev/null; rmdir "/run/$name"`,
  };
}

export async function sharedSource(access: MachineAccess): Promise<VolumeSource> {
  return {
    what: "the shared volume",
    name: "shared-volume",
    folder: await sharedFolder(access),
    exclude: [".trashcan"],
    hasTarElsewhere: true,
    tar: () => readSharedVolume(access.core),
  };
}
