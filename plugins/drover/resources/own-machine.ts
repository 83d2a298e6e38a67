import { Readable } from "node:stream";
import { isDeepStrictEqual } from "node:util";
import { SshConnection, type SshTarget } from "@drover/lib/ssh/connection";
import { copyPins, hostKeyAlias } from "@drover/lib/ssh/known-hosts";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import type { Progress } from "../../../operations/progress";
import { instanceFile, leaveScript, setUpScript } from "../own-machine/scripts";
import type { ResourceHandler } from "../server/resource";
import { waitForSsh } from "../ssh/wait-for-ssh";

export interface OwnMachineInputs {
  /** The owner's SSH login. */
  login: SshTarget;
  /** The bootstrap, as cloud-init user data. */
  userData: string;
  /** Whether to keep /disk/ssd/data when the server leaves the cluster. */
  keepsData: boolean;
  /** The command that shows the set-up's log. */
  bootLog: string;
}

export interface OwnMachineOutputs {
  /** Changes each time the server is set up again. */
  instance: string;
}

/** The server is already running, so it should respond at once. */
const answerLimitSeconds = 30;

const scriptTimeoutMs = 5 * 60_000;

/** The prefix of a command that needs root. */
const asRoot = ({ user }: SshTarget) => (user === "root" ? "" : "sudo -n ");

/** Runs a script as root. It is sent on standard input, because it is long and may contain keys. */
async function runScript(connection: SshConnection, script: string): Promise<string> {
  const command = `f=$(mktemp) && trap 'rm -f $f' EXIT && cat >$f && ${asRoot(connection.target)}sh $f </dev/null`;
  try {
    return await connection.exec(command, machineTimeout(scriptTimeoutMs), Readable.from([script]));
  } catch (error) {
    const reason = /exited with code \d+: (.+)$/s.exec((error as Error).message)?.[1];
    throw reason ? new Error(`${connection.target.hostname} cannot be set up: ${reason}`) : error;
  }
}

async function setUp(inputs: OwnMachineInputs, progress: Progress): Promise<OwnMachineOutputs> {
  const { login, userData, bootLog } = inputs;
  const first = await waitForSsh(
    login,
    { command: "true", label: "a shell" },
    bootLog,
    machineTimeout(answerLimitSeconds),
    progress,
  );
  let instance: string;
  try {
    progress("setting it up");
    instance = (await runScript(first, setUpScript(userData))).trim().split("\n").pop() ?? "";
  } finally {
    first.close();
  }
  copyPins(login.knownHostsFile, login.hostKeyAlias, hostKeyAlias(login.hostname, instance));
  return { instance };
}

/** An existing server. It is set up over SSH from the usual user data, and restored when it is deleted. */
export const ownMachine: ResourceHandler<OwnMachineInputs, OwnMachineOutputs> = {
  changed: (olds, news) =>
    Object.keys(news).some((key) => {
      const property = key as keyof OwnMachineInputs;
      return !isDeepStrictEqual(olds[property], news[property]);
    }),
  replacedBy: (news, olds) => (olds.login.address === news.login.address ? [] : ["login"]),
  create: setUp,
  update: async ({ instance }) => ({ instance }),
  async read(olds) {
    // A server that is switched off still belongs to the cluster.
    const connection = await SshConnection.connect(olds.login).catch(() => undefined);
    if (!connection) return olds;
    try {
      const found = await connection.exec(`cat ${instanceFile} || true`, machineTimeout(10_000));
      return found.trim() === olds.instance ? olds : undefined;
    } finally {
      connection.close();
    }
  },
  async remove({ login, keepsData }, progress) {
    let connection: SshConnection;
    try {
      connection = await SshConnection.connect(login);
    } catch (error) {
      progress(
        `the cluster was not removed from ${login.hostname}: ${(error as Error).message}. Run ${leaveScript} there when it is reachable again`,
        "warning",
      );
      return;
    }
    try {
      progress("removing the cluster from it");
      await runScript(connection, `${leaveScript}${keepsData ? " --keep-data" : ""} >&2`);
    } finally {
      connection.close();
    }
  },
};
