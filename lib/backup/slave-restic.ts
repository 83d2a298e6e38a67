import { randomBytes } from "node:crypto";
import { createInterface } from "node:readline";
import { PassThrough } from "node:stream";
import { finished } from "node:stream/promises";
import { untilAborted } from "../poll";
import { SshConnection } from "../ssh/connection";
import { shellWord } from "../ssh/shell";
import { Gateway, type Storage } from "./gateway/gateway";
import { copyTimeoutMs, execScript } from "./machine-access";
import { containerScript, type VolumeFolder } from "./volume-folder";

/** The slave cannot run restic on the repository. Nothing was changed, so the files can travel as a tar archive. */
export class NeedsTar extends Error {}

/** A shell command that ends a script with {@link NeedsTar}. */
export const needsTar = (why: string): string => `{ echo ${shellWord(`needs tar: ${why}`)} >&2; exit 1; }`;

/** A shell command that exits with the messages that `restic --json` has written to /tmp/errors. */
export const failWithErrors = `{ tail -n 5 /tmp/errors | sed -E 's/.*"message":"(([^"\\\\]|\\\\.)*)".*/\\1/' >&2; exit 1; }`;

/** One line of the output of `restic --json`. */
export interface ResticMessage {
  message_type?: string;
  [field: string]: unknown;
}

export interface ResticJob {
  folder: VolumeFolder;
  /** `compare` reads both the volume and the repository. */
  purpose: "backup" | "restore" | "compare";
  /** Shell commands, for which `restic` opens the repository and /volume has the files. */
  command: string;
  onMessage(message: ResticMessage): void;
  signal?: AbortSignal;
}

/** The password arrives as input, so that it is in no command line, log or file of the slave. */
const setUp = `read -r RESTIC_PASSWORD
export RESTIC_PASSWORD RESTIC_REPOSITORY=rest:http+unix:///gateway.sock:/ RESTIC_CACHE_DIR=/var/cache/restic
export RESTIC_PROGRESS_FPS=0.2
# A copy of a volume has another device number each time, which would make every directory differ.
export RESTIC_FEATURES=device-id-for-hardlinks
# restic sizes its buffers by the number of cores, and shares the slave with tasks.
[ "$(nproc)" -le 4 ] || export GOMAXPROCS=4`;

function scriptOf({ folder, purpose, command }: ResticJob, name: string, socket: string): string {
  return containerScript(folder, {
    name,
    mode: purpose === "restore" ? "rw" : "ro",
    command: `${setUp}\n${command}`,
    // The input stays open for as long as the connection, so its end stops a restic that would retry for minutes.
    prepare: `restic=$(docker exec volumes sh -c 'command -v restic || true')
[ -n "$restic" ] || ${needsTar("the slave has no restic until the next drover up")}
read -r password
exec 3<&0 </dev/null
{ cat <&3; if [ -e ${socket} ]; then rm ${socket}; docker rm -f "$name"; fi; } >/dev/null 2>&1 &`,
    options: `--mount type=bind,src=${socket},dst=/gateway.sock --tmpfs /tmp --cpu-shares 512`,
    input: '"$password"',
    cleanUp: `rm -f ${socket}`,
  });
}

/**
 * Runs restic on the slave that has the files. It reaches the repository through this SSH connection, and only while it
 * runs.
 * @throws NeedsTar
 */
export async function runOnSlave(storage: Storage, password: string, job: ResticJob): Promise<void> {
  const name = `drover-restic-${randomBytes(8).toString("hex")}`;
  const socket = `/tmp/${name}.sock`;
  const gateway = new Gateway(storage, job.purpose === "backup" ? "append" : "read");
  const connection = await SshConnection.connect(job.folder.machine);
  try {
    if (!(await connection.listen(socket, (stream) => gateway.accept(stream)))) {
      throw new NeedsTar("the slave's SSH server does not forward sockets");
    }
    const [input, output] = [new PassThrough(), new PassThrough()];
    input.write(`${password}\n`);
    createInterface({ input: output }).on("line", (line) => {
      const message = parseMessage(line);
      if (message) job.onMessage(message);
    });
    const signal = job.signal ? AbortSignal.any([job.signal, gateway.failed]) : gateway.failed;
    signal.throwIfAborted();
    await untilAborted(execScript(connection, scriptOf(job, name, socket), copyTimeoutMs, { input, output }), signal);
    await finished(output);
  } catch (error) {
    const why = /^(?:.*: )?needs tar: (.*)$/m.exec((error as Error).message)?.[1];
    throw why ? new NeedsTar(why) : error;
  } finally {
    connection.close();
    await gateway.close();
  }
}

function parseMessage(line: string): ResticMessage | undefined {
  try {
    return line.startsWith("{") ? (JSON.parse(line) as ResticMessage) : undefined;
  } catch {
    return undefined;
  }
}
