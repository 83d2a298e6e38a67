import { Readable } from "node:stream";
import type { Progress } from "../../../operations/progress";
import type { SshTarget } from "../../../operations/ssh/connection";
import { shellWord } from "../../../operations/ssh/shell";
import { waitForSsh } from "../../../operations/ssh/wait-for-ssh";
import { registryAuthorityFile } from "../../../templates/cloud-init/app-registry";
import type { ResourceHandler } from "../server/resource";

export interface MachineTrustInputs {
  machine: SshTarget;
  /** All keys that may log in to the cluster's account, one a line. */
  authorizedKeys: string;
  /** PEM of all authorities that the cluster's registry may be known by. */
  authorities: string;
  /** The command that shows how the machine boots. */
  bootLog: string;
  /** How long to wait for the machine. */
  timeoutSeconds: number;
}

const commandLimitMs = 60_000;

/** Written beside, synced and renamed: half a file of keys would let nobody in to mend it. */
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

async function tell(inputs: MachineTrustInputs, progress: Progress): Promise<object> {
  const { machine, bootLog, timeoutSeconds } = inputs;
  const probe = { command: "sudo -n true", label: "sudo" };
  const connection = await waitForSsh(machine, probe, bootLog, timeoutSeconds, progress);
  try {
    await connection.exec("sudo sh", commandLimitMs, Readable.from([script(inputs)]));
  } finally {
    connection.close();
  }
  return {};
}

/** Whom a running machine trusts. sshd and Docker read it for each connection; a new machine has it in its user data. */
export const machineTrust: ResourceHandler<MachineTrustInputs, object> = {
  changed: (olds, news) => olds.authorizedKeys !== news.authorizedKeys || olds.authorities !== news.authorities,
  create: tell,
  update: (_olds, news, progress) => tell(news, progress),
};
