import { PassThrough } from "node:stream";
import type { Dial } from "@drover/lib/http/tunnel";
import { MesosOperator } from "../drain/mesos-operator";
import { electedMaster, type Member, zooKeeperMode } from "../ready/checks";
import { SshConnection, type SshTarget } from "../ssh/connection";
import { shellCommand } from "../ssh/shell";

/** A service whose members decide by majority, and each keep a copy of what was decided. */
export interface Store {
  /** Of its container, and of its folder on the data disk. */
  name: string;
  /** How many members a container is set up for, by its variables, one a line. */
  sizeIn(variables: string): number;
  /** The one of these that leads, and has all that was decided. @throws Error while none does */
  leader(dial: Dial, among: readonly Member[]): Promise<Member>;
}

const masters: Store = {
  name: "mesos-master",
  sizeIn: (variables) => 2 * Number(/^MESOS_QUORUM=(\d+)/m.exec(variables)?.[1]) - 1,
  async leader(dial, among) {
    const leader = await electedMaster(dial, among);
    // It is elected before it has filled the gaps in its log, and answers operators only after that.
    await new MesosOperator(dial, [leader]).activeAgents();
    return leader;
  },
};

const zooKeeper: Store = {
  name: "zookeeper",
  sizeIn: (variables) => /^ZOO_SERVERS=(.+)/m.exec(variables)?.[1]?.split(" ").length ?? 0,
  async leader(dial, among) {
    for (const member of among) if ((await zooKeeperMode(dial, member)) !== "follower") return member;
    throw new Error("no member of ZooKeeper leads");
  },
};

/** In the order in which they stop: masters have no leader without ZooKeeper. */
export const stores = [masters, zooKeeper];

const commandLimitMs = 10 * 60_000;

async function asRoot(machine: SshTarget, script: string, input?: PassThrough, output?: PassThrough): Promise<string> {
  const connection = await SshConnection.connect(machine);
  const command = shellCommand(["sudo", "sh", "-euc", script]);
  return connection.exec(command, commandLimitMs, input, output).finally(() => connection.close());
}

/** How many members the container on a machine is set up for; undefined when there is none. */
export async function configuredSize(machine: SshTarget, { name, sizeIn }: Store): Promise<number | undefined> {
  const variables = await asRoot(
    machine,
    `id=$(docker ps -aq -f 'name=^${name}$')
[ -z "$id" ] || docker inspect -f '{{join .Config.Env "\\n"}}' "$id"`,
  );
  return variables === "" ? undefined : sizeIn(variables);
}

/** Stops members so that no reboot brings them back. Ends only when nothing is under way any more. */
export async function stop(machines: readonly SshTarget[], { name }: Store): Promise<void> {
  const script = `docker update --restart=no ${name}; docker stop ${name}`;
  const stopped = await Promise.allSettled(machines.map((machine) => asRoot(machine, script)));
  const failed = stopped.find((result) => result.status === "rejected");
  if (failed) throw failed.reason;
}

/**
 * Starts the members that were stopped, on every machine that can be reached.
 * @param restart Docker's policy
 * @throws Error for a member that is set up for another core: it would be part of another majority, and stays stopped
 */
export async function start(core: readonly SshTarget[], restart: string): Promise<void> {
  const startOne = async (machine: SshTarget, store: Store) => {
    if ((await configuredSize(machine, store)) !== core.length) {
      throw new Error(`${store.name} on ${machine.hostname} is not set up as one of ${core.length} yet`);
    }
    await asRoot(machine, `docker update --restart=${restart} ${store.name}; docker start ${store.name}`);
  };
  const started = await Promise.allSettled(core.flatMap((machine) => stores.map((store) => startOne(machine, store))));
  const failed = started.find((result) => result.status === "rejected");
  if (failed) throw failed.reason;
}

/** Gives a stopped member the folder of another one, whole or not at all. ZooKeeper writes its own `myid` again. */
export async function copy(folder: string, from: SshTarget, to: SshTarget): Promise<void> {
  const archive = new PassThrough();
  const [fresh, former] = [`${folder}.new`, `${folder}.old`];
  await Promise.all([
    asRoot(from, `tar -czS --numeric-owner --exclude=myid -C ${folder} .`, undefined, archive),
    asRoot(to, `rm -rf ${fresh} ${former}; mkdir -p ${fresh} ${folder}; tar -xz --numeric-owner -C ${fresh}`, archive),
  ]);
  await asRoot(
    to,
    `find ${fresh} -exec sync {} +; mv ${folder} ${former}; mv ${fresh} ${folder}; sync ${folder}/..; rm -rf ${former}`,
  );
}

/** A core machine that has this file erases its data disk when it is deleted, so its replacement starts empty. */
export const eraseMarkerFile = "/disk/ssd/come-back-empty";
