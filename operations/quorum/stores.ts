import { PassThrough } from "node:stream";
import type { Dial, Member } from "@drover/lib/http/tunnel";
import { MesosOperator } from "@drover/lib/mesos/operator";
import { SshConnection, type SshTarget } from "@drover/lib/ssh/connection";
import { sudoScript } from "@drover/lib/ssh/shell";
import { electedMaster, zooKeeperMode } from "../ready/checks";

/** A quorum-based service whose members each keep a copy of its data. */
export interface Store {
  /** The name of its container and of its folder on the data disk. */
  name: string;
  /** The ensemble size that a container is configured for, from its environment variables (one per line). */
  sizeIn(variables: string): number;
  /** The leader, once it has all committed data. @throws Error while there is none */
  leader(dial: Dial, among: readonly Member[]): Promise<Member>;
}

const masters: Store = {
  name: "mesos-master",
  sizeIn: (variables) => 2 * Number(/^MESOS_QUORUM=(\d+)/m.exec(variables)?.[1]) - 1,
  async leader(dial, among) {
    const leader = await electedMaster(dial, among);
    // A master is elected before it has filled the gaps in its log. It serves the operator API only afterwards.
    await new MesosOperator(dial, [leader]).activeAgents();
    return leader;
  },
};

const zooKeeper: Store = {
  name: "zookeeper",
  sizeIn: (variables) => /^ZOO_SERVERS=(.+)/m.exec(variables)?.[1]?.split(" ").length ?? 0,
  async leader(dial, among) {
    for (const member of among) if ((await zooKeeperMode(dial, member)) !== "follower") return member;
    throw new Error("ZooKeeper has no leader");
  },
};

/** In stopping order: the masters have no leader without ZooKeeper. */
export const stores = [masters, zooKeeper];

const commandTimeoutMs = 10 * 60_000;

async function asRoot(machine: SshTarget, script: string, input?: PassThrough, output?: PassThrough): Promise<string> {
  const connection = await SshConnection.connect(machine);
  const command = sudoScript(script);
  return connection.exec(command, commandTimeoutMs, input, output).finally(() => connection.close());
}

/** The ensemble size that a machine's container is configured for; undefined when it has no such container. */
export async function configuredSize(machine: SshTarget, { name, sizeIn }: Store): Promise<number | undefined> {
  const variables = await asRoot(
    machine,
    `id=$(docker ps -aq -f 'name=^${name}$')
[ -z "$id" ] || docker inspect -f '{{join .Config.Env "\\n"}}' "$id"`,
  );
  return variables === "" ? undefined : sizeIn(variables);
}

/** Stops members and disables their restart policy. Even on failure, it first waits for all commands to finish. */
export async function stop(machines: readonly SshTarget[], { name }: Store): Promise<void> {
  const script = `docker update --restart=no ${name}; docker stop ${name}`;
  const stopped = await Promise.allSettled(machines.map((machine) => asRoot(machine, script)));
  const failed = stopped.find((result) => result.status === "rejected");
  if (failed) throw failed.reason;
}

/**
 * Starts the stopped members on every reachable machine.
 * @param restart Docker's restart policy
 * @throws Error for a member that is configured for another ensemble size. It stays stopped, to avoid a second majority.
 */
export async function start(core: readonly SshTarget[], restart: string): Promise<void> {
  const startOne = async (machine: SshTarget, store: Store) => {
    if ((await configuredSize(machine, store)) !== core.length) {
      throw new Error(`${store.name} on ${machine.hostname} is not yet configured for ${core.length} members`);
    }
    await asRoot(machine, `docker update --restart=${restart} ${store.name}; docker start ${store.name}`);
  };
  const started = await Promise.allSettled(core.flatMap((machine) => stores.map((store) => startOne(machine, store))));
  const failed = started.find((result) => result.status === "rejected");
  if (failed) throw failed.reason;
}

/** Replaces a stopped member's data folder with a complete copy of another's. ZooKeeper rewrites its own `myid`. */
export async function copy(folder: string, from: SshTarget, to: SshTarget): Promise<void> {
  const archive = new PassThrough();
  const [fresh, previous] = [`${folder}.new`, `${folder}.old`];
  await Promise.all([
    asRoot(from, `tar -czS --numeric-owner --exclude=myid -C ${folder} .`, undefined, archive),
    asRoot(
      to,
      `rm -rf ${fresh} ${previous}; mkdir -p ${fresh} ${folder}; tar -xz --numeric-owner -C ${fresh}`,
      archive,
    ),
  ]);
  await asRoot(
    to,
    `find ${fresh} -exec sync {} +; mv ${folder} ${previous}; mv ${fresh} ${folder}; sync ${folder}/..; rm -rf ${previous}`,
  );
}

/** A core machine that has this file erases its data disk when it is deleted, so its replacement starts empty. */
export const eraseMarkerFile = "/disk/ssd/come-back-empty";
