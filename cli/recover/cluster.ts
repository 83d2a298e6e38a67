import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { readClusterId } from "@drover/lib/backup/definitions";
import { reachableFirst } from "@drover/lib/backup/machine-access";
import { retry } from "@drover/lib/poll";
import { blockStore } from "../../components/clouds/docker/names";
import { dockerInfo } from "../../operations/docker/host-engine";
import { coreTargets } from "../cluster/ssh-targets";
import { withTemporaryFolder } from "../host/files";
import { type DockerObject, enginesIn, kinds, listObjects } from "../pulumi/engines";
import { summarize } from "../pulumi/recovery";
import { outputsIn, type State } from "../pulumi/state";

/** What has become of the cluster that a state describes. */
export type Presence =
  | { is: "running"; id: string }
  /** It does not work, but parts of it exist, and may hold data that is newer than the backup. */
  | { is: "damaged"; why: string }
  /** Nothing shows whether it exists. */
  | { is: "unreachable"; why: string }
  /** @param networks what is left of it on the host, and holds no data */
  | { is: "gone"; networks: DockerObject[] };

/** @param engine the id of the Docker engine that ran the machines */
export interface Evidence {
  knownHosts: string;
  engine: string | undefined;
}

/** One lost connection must not make a cluster count as unreachable. */
const contactWait = { timeoutMs: 15_000, intervalMs: 3_000 };

/** Only the Docker engine that ran the machines can prove that they are gone. Silence proves nothing. */
export async function findCluster(stack: string, state: State, { knownHosts, engine }: Evidence): Promise<Presence> {
  const [host] = enginesIn(state);
  if (host.known.size === 0) return contact(stack, state, knownHosts);
  const listing = Promise.all(kinds.map((kind) => listObjects(host, kind)));
  const found = await Promise.all([listing, dockerInfo()]).catch((error: Error) => error);
  if (found instanceof Error) return { is: "unreachable", why: `the Docker engine does not answer: ${found.message}` };
  const own = found[0].flat().filter((object) => object.stack === stack || host.known.has(object.id));
  // A restore prompts before it replaces the data of a retained block volume.
  const remains = own.filter(({ kind, name }) => kind !== "network" && name !== blockStore(stack));
  if (remains.length > 0) {
    const hasMachines = remains.some(({ kind }) => kind === "container");
    const presence = hasMachines ? await contact(stack, state, knownHosts) : undefined;
    if (presence?.is === "running") return presence;
    const names = summarize(remains.map(({ kind, name }) => `${kind} ${name}`));
    return { is: "damaged", why: `this host still has ${names}` };
  }
  if (engine !== undefined && engine === found[1].ID) {
    return { is: "gone", networks: own.filter(({ kind }) => kind === "network") };
  }
  const why = engine === undefined ? "the backup does not record which engine ran it" : "another engine ran it";
  return { is: "unreachable", why: `this Docker engine has none of its machines, but ${why}` };
}

/** Uses a copy of the pinned host keys, so that the plan changes no file. */
function contact(stack: string, state: State, knownHosts: string): Promise<Presence> {
  return withTemporaryFolder("recover", async (folder): Promise<Presence> => {
    const outputs = outputsIn(state);
    if (!outputs.ssh || !outputs.machines) return { is: "damaged", why: "it is only partly created" };
    const knownHostsFile = join(folder, "known_hosts");
    writeFileSync(knownHostsFile, knownHosts);
    const targets = coreTargets(stack, outputs).map(({ bastion, ...machine }) => {
      return { ...machine, knownHostsFile, ...(bastion && { bastion: { ...bastion, knownHostsFile } }) };
    });
    const core = await retry(() => reachableFirst(targets), contactWait).catch((error: Error) => error);
    if (core instanceof Error) {
      // The login is tried only after the machine has proven its pinned host key.
      return { is: /authentication methods failed/.test(core.message) ? "damaged" : "unreachable", why: core.message };
    }
    return readClusterId(core).then(
      (id) => ({ is: "running", id }),
      (error: Error) => ({ is: "damaged", why: `${core[0]?.hostname} is running, but Drover ${error.message}` }),
    );
  });
}
