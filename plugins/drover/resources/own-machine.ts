import { Readable } from "node:stream";
import { isDeepStrictEqual } from "node:util";
import type { Progress } from "../../../operations/progress";
import { SshConnection, type SshTarget } from "../../../operations/ssh/connection";
import { copyImages } from "../../../operations/ssh/copy-images";
import { copyPins, hostKeyAlias } from "../../../operations/ssh/known-hosts";
import { waitForSsh } from "../../../operations/ssh/wait-for-ssh";
import { instanceFile, leaveScript, setUpScript } from "../own-machine/scripts";
import type { ResourceHandler } from "../server/resource";

export interface OwnMachineInputs {
  /** How its owner logs in. */
  login: SshTarget;
  /** What a cloud's machine would be started with. */
  userData: string;
  /** With another one the machine is set up anew. Default: only when that is asked for. */
  recipe?: string;
  /** Images of this computer that its units start. */
  images: string[];
  /** Whether what is in /disk/ssd/data stays when the cluster leaves the machine. */
  keepsData: boolean;
  /** The command that shows how its set-up goes on. */
  bootLog: string;
  /** How long its set-up may take, a restart included. */
  timeoutSeconds: number;
}

export interface OwnMachineOutputs {
  /** Another one each time that the machine was set up anew. */
  instance: string;
}

/** The machine is there already: it answers, or somebody has to look. */
const answerLimitSeconds = 30;

const scriptLimitMs = 5 * 60_000;

/** What goes before a command that is root's. */
const asRoot = ({ user }: SshTarget) => (user === "root" ? "" : "sudo -n ");

/** Runs a script as root. It travels as input: it is too long for a command line, and may hold keys. */
async function runScript(connection: SshConnection, script: string): Promise<string> {
  const command = `f=$(mktemp) && trap 'rm -f $f' EXIT && cat >$f && ${asRoot(connection.target)}sh $f </dev/null`;
  try {
    return await connection.exec(command, scriptLimitMs, Readable.from([script]));
  } catch (error) {
    const said = /exited with code \d+: (.+)$/s.exec((error as Error).message)?.[1];
    throw said ? new Error(`${connection.target.hostname} cannot be set up: ${said}`) : error;
  }
}

/** Succeeds when everything is installed and the engine runs; else it says what the machine is about to do. */
function booted(sudo: string) {
  const boot = "drover-boot.service";
  const last = `${sudo}journalctl --quiet --lines 1 --output cat --unit ${boot}`;
  const isBooted = `test "$(systemctl is-system-running)" != stopping && systemctl is-active --quiet ${boot}`;
  return {
    command: `{ ${isBooted} && ${sudo}docker version >/dev/null; } || { ${last} >&2; exit 1; }`,
    label: "the end of its set-up",
  };
}

async function setUp(inputs: OwnMachineInputs, progress: Progress): Promise<OwnMachineOutputs> {
  const { login, userData, images, bootLog, timeoutSeconds } = inputs;
  const first = await waitForSsh(login, { command: "true", label: "a shell" }, bootLog, answerLimitSeconds, progress);
  let instance: string;
  try {
    progress("setting it up");
    instance = (await runScript(first, setUpScript(userData))).trim().split("\n").pop() ?? "";
  } finally {
    first.close();
  }
  copyPins(login.knownHostsFile, login.hostKeyAlias, hostKeyAlias(login.hostname, instance));
  const sudo = asRoot(login);
  const second = await waitForSsh(login, booted(sudo), bootLog, timeoutSeconds, progress);
  try {
    await copyImages(second, images, progress, `${sudo}docker`);
  } finally {
    second.close();
  }
  return { instance };
}

/** Machines that were there before the cluster: set up over SSH with the user data of others, and left as they were. */
export const ownMachine: ResourceHandler<OwnMachineInputs, OwnMachineOutputs> = {
  changed: (olds, news) =>
    Object.keys(news).some((key) => {
      const property = key as keyof OwnMachineInputs;
      return !isDeepStrictEqual(olds[property], news[property]);
    }),
  replacedBy: (news, olds) => [
    ...(olds.login.address === news.login.address ? [] : ["login"]),
    ...(olds.recipe === news.recipe ? [] : ["recipe"]),
  ],
  create: setUp,
  async update({ instance }, { login, images }, progress) {
    const connection = await SshConnection.connect(login);
    try {
      await copyImages(connection, images, progress, `${asRoot(login)}docker`);
    } finally {
      connection.close();
    }
    return { instance };
  },
  async read(olds) {
    // One that is off is still the cluster's.
    const connection = await SshConnection.connect(olds.login).catch(() => undefined);
    if (!connection) return olds;
    try {
      const found = await connection.exec(`cat ${instanceFile} || true`, 10_000);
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
        `the cluster was not taken off ${login.hostname}: ${(error as Error).message}. Run ${leaveScript} there when it is back`,
        "warning",
      );
      return;
    }
    try {
      progress("taking the cluster off it");
      await runScript(connection, `${leaveScript}${keepsData ? " --keep-data" : ""} >&2`);
    } finally {
      connection.close();
    }
  },
};
