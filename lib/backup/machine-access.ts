import { PassThrough, type Readable } from "node:stream";
import { finished } from "node:stream/promises";
import { setTimeout as delay } from "node:timers/promises";
import { SshConnection, type SshTarget } from "../ssh/connection";
import { sudoScript } from "../ssh/shell";
import { machineTimeout } from "../ssh/timeouts";

/** A slave as Mesos lists it. Members of scale sets are known in no other way. */
export interface ListedSlave {
  hostname: string;
  address: string;
  agentId: string;
  zone?: string;
}

/** SSH access to a cluster's machines. */
export interface MachineAccess {
  core: readonly SshTarget[];
  slave(slave: ListedSlave): SshTarget;
}

/** Timeout for copying one volume. */
export const copyTimeoutMs = 12 * 3_600_000;

interface Streams {
  input?: Readable;
  output?: PassThrough;
}

/** Errors name the machine and the script's own message, and leave out its source. */
export async function execScript(connection: SshConnection, script: string, timeoutMs: number, streams: Streams) {
  const command = sudoScript(script);
  try {
    return await connection.exec(command, timeoutMs, streams.input, streams.output);
  } catch (error) {
    throw new Error((error as Error).message.replace(`\`${command}\``, "the command"));
  }
}

/**
 * Runs a script as root. A failure of `input` fails the call, even if the script accepts the truncated data.
 * @param timeoutMs grows with `drover:readyTimeoutSeconds`
 */
export async function runScript(
  machine: SshTarget,
  script: string,
  timeoutMs: number,
  input?: Readable,
): Promise<string> {
  const inputFailure = new Promise<never>((_resolve, reject) => {
    if (input?.errored) reject(input.errored);
    input?.once("error", reject);
  });
  inputFailure.catch(() => {});
  let connection: SshConnection | undefined;
  try {
    connection = await SshConnection.connect(machine);
    return await Promise.race([inputFailure, execScript(connection, script, machineTimeout(timeoutMs), { input })]);
  } finally {
    input?.destroy();
    connection?.close();
  }
}

/** Streams the output of a script that runs as root. The stream ends only if the script succeeds. */
export function streamScript(machine: SshTarget, script: string): Readable {
  const result = new PassThrough();
  const output = new PassThrough();
  const run = async () => {
    const connection = await SshConnection.connect(machine);
    const stop = () => {
      // A paused channel never closes.
      output.unpipe().resume();
      connection.close();
    };
    if (result.destroyed) return stop();
    result.once("close", stop);
    output.pipe(result, { end: false });
    await execScript(connection, script, copyTimeoutMs, { output });
    await finished(output);
    result.end();
  };
  run().catch((error: Error) => result.destroy(error));
  return result;
}

/** Runs `work` on one core machine after another until it succeeds. @throws Error with every machine's failure */
export async function onAnyCore<T>(core: readonly SshTarget[], work: (machine: SshTarget) => Promise<T>): Promise<T> {
  const failures: string[] = [];
  for (const machine of core) {
    try {
      return await work(machine);
    } catch (error) {
      failures.push((error as Error).message);
    }
  }
  throw new Error(failures.join("; "));
}

/** The core machines with a reachable one first, so that later connections do not wait for one that is down. */
export async function reachableFirst(core: readonly SshTarget[]): Promise<SshTarget[]> {
  const first = await onAnyCore(core, async (machine) => {
    (await SshConnection.connect(machine)).close();
    return machine;
  });
  const at = core.indexOf(first);
  return [...core.slice(at), ...core.slice(0, at)];
}

/** A busy machine, or the network, has dropped or delayed a connection. A rejected key or a refused port is not that. */
function isTransientSshError({ message }: Error): boolean {
  return /SSH to .* (was lost|failed: .*(timed out|closed the connection|ECONNRESET|Connection lost))|connection from .* timed out/i.test(
    message,
  );
}

const attempts = 3;

/** Repeats a step that an SSH timeout has failed. A backup takes hours, and must not depend on each of its connections. */
export async function retryAfterSshTimeouts<T>(
  step: (attempt: number) => Promise<T>,
  { progress, signal, pauseMs = 5_000 }: { progress(line: string): void; signal?: AbortSignal; pauseMs?: number },
): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await step(attempt);
    } catch (error) {
      if (attempt === attempts || signal?.aborted || !isTransientSshError(error as Error)) throw error;
      progress(`trying again: ${(error as Error).message.split("\n")[0]}`);
      await delay(pauseMs * attempt, undefined, { signal }).catch(() => signal?.throwIfAborted());
    }
  }
}
