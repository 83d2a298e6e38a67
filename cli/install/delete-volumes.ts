import { SshConnection } from "../../operations/ssh/connection";
import { shellCommand } from "../../operations/ssh/shell";
import type { Cluster } from "../cluster/cluster";
import { slaveLogin } from "../cluster/slave";
import { sshTarget } from "../cluster/ssh-targets";

/** A cloud may take half a minute to detach a volume. */
const timeoutMs = 120_000;

/** The containers of finished tasks still reference the volume. The driver refuses one that is in use. */
const script = `docker ps --all --quiet --filter status=exited --filter status=created --filter volume="$1" |
  xargs --no-run-if-empty docker rm && docker volume rm "$1"`;

/** Deletes a block volume. Every slave's driver manages all of them. */
export async function deleteBlockVolume(cluster: Cluster, name: string): Promise<void> {
  const { slaves } = await cluster.request<{ slaves: { hostname: string; active: boolean }[] }>("mesos", "/slaves");
  const slave = slaves.find(({ active }) => active);
  if (!slave) throw new Error(`cannot delete the volume ${name}: no slave is active. See \`drover status\``);
  const login = await slaveLogin(cluster, slave.hostname);
  const connection = await SshConnection.connect(sshTarget(cluster.name, cluster.outputs, login));
  await connection
    .exec(shellCommand(["sudo", "sh", "-c", script, "sh", name]), timeoutMs)
    .finally(() => connection.close());
}
