import { Readable } from "node:stream";
import type { Progress } from "../../../operations/progress";
import type { SshTarget } from "../../../operations/ssh/connection";
import { shellWord } from "../../../operations/ssh/shell";
import { waitForSsh } from "../../../operations/ssh/wait-for-ssh";
import { registryAuthorityFile } from "../../../templates/cloud-init/app-registry";
import type { ResourceHandler } from "../server/resource";

export interface MachineTrustInputs {
  machine: SshTarget;
  /** All authorized SSH keys, one per line. */
  authorizedKeys: string;
  /** All CA certificates that verify the cluster's registry, in PEM. */
  authorities: string;
  /** The command that shows the machine's boot log. */
  bootLog: string;
  /** How long to wait for the machine. */
  timeoutSeconds: number;
}

const commandTimeoutMs = 60_000;

/** Replaces the files atomically, because a truncated authorized_keys would lock everyone out. */
const script = ({ machine: { user }, authorizedKeys, authorities }: MachineTrustInputs) => `set -eu
put() {
  cp -p "$1" "$1.new"
  printf '%s\\n' "$2" >"$1.new"
  sync "$1.new"
  mv "$1.new" "$1"
  sync "$(dirname "$1")"
}
put ~${user}/.ssh/authorized_keys ${shellWord(authorizedKeys)}
[ ! -e ${registryAuthorityFile} ] || put ${registryAuthorityFile} ${shellWord(authorities)}
`;

async function installTrust(inputs: MachineTrustInputs, progress: Progress): Promise<object> {
  const { machine, bootLog, timeoutSeconds } = inputs;
  const probe = { command: "sudo -n true", label: "sudo" };
  const connection = await waitForSsh(machine, probe, bootLog, timeoutSeconds, progress);
  await connection.exec("sudo sh", commandTimeoutMs, Readable.from([script(inputs)])).finally(() => connection.close());
  return {};
}

/** The SSH keys and CAs that a running machine trusts. sshd and Docker read them at each connection. */
export const machineTrust: ResourceHandler<MachineTrustInputs, object> = {
  changed: (olds, news) => olds.authorizedKeys !== news.authorizedKeys || olds.authorities !== news.authorities,
  create: installTrust,
  update: (_olds, news, progress) => installTrust(news, progress),
};
