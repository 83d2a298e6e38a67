import { createHash } from "node:crypto";
import type { InstanceVolumes } from "../marathon/types";
import { MesosOperator } from "../mesos/operator";
import { retry } from "../poll";
import { withMarathon } from "../remote/marathon";
import type { SshTarget } from "../ssh/connection";
import { folderOf, overSsh } from "../volumes/copy";
import { describeVolume, readVolumeInventory, type VolumeInventory } from "../volumes/persistent-inventory";
import type { Manifest, SavedPersistentVolume } from "./contents";
import { election } from "./definitions";
import { type ListedSlave, type MachineAccess, streamScript } from "./machine-access";
import type { VolumeSource } from "./save-volume";
import { directoryFolder, tarOptions, type VolumeFolder } from "./volume-folder";

/** Whether an instance's volumes hold its app's data, as opposed to an orphan or a copy. */
export const isOwned = ({ status }: InstanceVolumes): boolean => status === "in-use" || status === "idle";

/** Marathon's ids are `<app>#<containerPath>#<uuid>`. */
export const containerPathOf = (persistenceId: string): string =>
  persistenceId.slice(persistenceId.indexOf("#") + 1, persistenceId.lastIndexOf("#"));

export function slaveOf({ host, agentId, attributes }: InstanceVolumes): ListedSlave {
  const hostname = attributes.find(({ name }) => name === "machine")?.text?.value ?? host;
  return { hostname, address: host, agentId };
}

export function readPersistentVolumes(core: readonly SshTarget[]): Promise<VolumeInventory> {
  return withMarathon(core, ({ marathon, link }) =>
    retry(async () => {
      const inventory = await readVolumeInventory(new MesosOperator(link.dial, core), marathon);
      if (inventory.marathonError) throw inventory.marathonError;
      return inventory;
    }, election()),
  ).catch(({ message }: Error) => {
    throw new Error(`cannot list the persistent volumes: ${message}`);
  });
}

/** A volume that a backup is going to read. */
export interface FoundVolume {
  owner: InstanceVolumes;
  persistenceId: string;
  facts: Pick<SavedPersistentVolume, "app" | "instance" | "instanceId" | "path" | "idle">;
}

export interface Selected {
  volumes: FoundVolume[];
  notSaved: Manifest["notSaved"];
  /** False if an app's data is missing although nobody asked for that. */
  isComplete: boolean;
}

/** Divides the cluster's persistent volumes into those to read, and those that cannot be read or restored. */
export function selectPersistentVolumes(inventory: VolumeInventory, skippedApps: readonly string[]): Selected {
  const selected: Selected = { volumes: [], notSaved: [], isComplete: true };
  const counts = new Map<string, number>();
  const leaveOut = (ids: readonly string[], why: string) => {
    for (const volume of inventory.volumes.filter(({ id = "" }) => ids.includes(id))) {
      selected.notSaved.push({ what: `persistent volume ${describeVolume(volume)}`, why });
    }
  };
  for (const owner of inventory.instances ?? []) {
    const { appId: app, instanceId, persistenceIds, status, host } = owner;
    if (status === "unknown") leaveOut(persistenceIds, "it belongs to no app");
    if (!isOwned(owner)) continue;
    if (skippedApps.includes(app)) {
      leaveOut(persistenceIds, "skipped on request");
    } else if (!inventory.connected.has(host)) {
      leaveOut(persistenceIds, `${slaveOf(owner).hostname} is unreachable`);
      selected.isComplete = false;
    } else {
      const instance = (counts.get(app) ?? 0) + 1;
      counts.set(app, instance);
      for (const persistenceId of persistenceIds) {
        const facts = { app, instance, instanceId, path: containerPathOf(persistenceId), idle: status === "idle" };
        selected.volumes.push({ owner, persistenceId, facts });
      }
    }
  }
  const listed = (inventory.instances ?? []).flatMap(({ persistenceIds }) => persistenceIds);
  const others = inventory.volumes.map(({ id = "" }) => id).filter((id) => !listed.includes(id));
  leaveOut(others, inventory.instances ? "it is not this Marathon's" : "this Marathon does not list its volumes");
  return selected;
}

/** The directory of one of an instance's volumes. */
export function persistentFolder(access: MachineAccess, owner: InstanceVolumes, persistenceId: string): VolumeFolder {
  const machine = access.slave(slaveOf(owner));
  return directoryFolder(machine, folderOf(overSsh(machine), { role: owner.role, persistenceId }));
}

export function persistentSource(access: MachineAccess, { owner, persistenceId, facts }: FoundVolume): VolumeSource {
  const folder = persistentFolder(access, owner, persistenceId);
  const path = folderOf(overSsh(folder.machine), { role: owner.role, persistenceId });
  // GNU tar exits with 1 when a file changes while it is read.
  const script = `tar ${tarOptions} --sort=name --format=posix --sparse -b 256 -C ${path} -cf - . || [ $? -eq 1 ]`;
  return {
    what: describePersistent(facts),
    name: `persistent-${createHash("sha256").update(persistenceId).digest("hex").slice(0, 16)}`,
    folder,
    untilStable: true,
    tar: () => streamScript(folder.machine, script),
  };
}

/** `persistent volume "data" of /shop/db, instance 2` */
export function describePersistent({ app, instance, path }: FoundVolume["facts"]): string {
  return `persistent volume "${path}" of ${app}, instance ${instance}`;
}
