import { buffer } from "node:stream/consumers";
import { poll } from "@drover/lib/poll";
import type Docker from "dockerode";
import type { Container, ContainerInspectInfo } from "dockerode";
import type { ContainerInputs } from "../schema/container";

const POLL_MS = 100;

/** How many lines of a failed container's log go into the error. */
const LOG_LINES = 20;

/** Waits until the container is running. @throws Error on a timeout, or with the tail of its log when it exits */
export async function waitUntilRunning(
  container: Container,
  inputs: ContainerInputs,
  signal: AbortSignal,
): Promise<ContainerInspectInfo> {
  const timeoutMs = inputs.containerReadRefreshTimeoutMilliseconds ?? 15_000;
  const inspect = async () => {
    const info = await container.inspect();
    return (isUp(info) || hasExited(info)) && info;
  };
  const info = await poll(inspect, { timeoutMs, intervalMs: POLL_MS, signal });
  if (info === undefined) throw new Error(`container "${inputs.name}" is not running after ${timeoutMs / 1000} s`);
  if (isUp(info)) return info;
  const log = await lastLogLines(container, info);
  throw new Error(
    `container "${inputs.name}" stopped right after starting, with exit code ${info.State.ExitCode}; a one-shot container needs \`mustRun: false\`.${log}`,
  );
}

/** Running, and not waiting for a restart. */
export function isUp(info: ContainerInspectInfo): boolean {
  return info.State.Running && !info.State.Restarting;
}

function hasExited(info: ContainerInspectInfo): boolean {
  return ["exited", "dead"].includes(info.State.Status);
}

async function lastLogLines(container: Container, info: ContainerInspectInfo): Promise<string> {
  const log = (await readLogs(container, info, LOG_LINES)).trim();
  return log === "" ? " Its log is empty." : ` The tail of its log:\n${log}`;
}

/** Waits until the container is healthy. @throws Error when it exits, has no health check, or times out */
export async function waitUntilHealthy(
  container: Container,
  inputs: ContainerInputs,
  signal: AbortSignal,
): Promise<void> {
  const timeoutSeconds = inputs.waitTimeout ?? 60;
  let last = "none";
  const isHealthy = async () => {
    const { State: state } = await container.inspect();
    if (!state.Running)
      throw new Error(`container "${inputs.name}" exited with code ${state.ExitCode} before it was healthy`);
    if (state.Health === undefined)
      throw new Error(`\`wait\` needs a health check, and container "${inputs.name}" has none: set \`healthcheck\``);
    last = state.Health.Log?.at(-1)?.Output?.trim() || last;
    return state.Health.Status === "healthy";
  };
  if (!(await poll(isHealthy, { timeoutMs: timeoutSeconds * 1000, intervalMs: POLL_MS, signal }))) {
    throw new Error(
      `container "${inputs.name}" is not healthy after ${timeoutSeconds} s (\`waitTimeout\`); last check output: ${last}`,
    );
  }
}

/** Waits for a started container to exit. Only the operation's signal limits the wait. */
export async function waitUntilExited(container: Container, signal: AbortSignal): Promise<ContainerInspectInfo> {
  const isDone = async () => hasExited(await container.inspect());
  await poll(isDone, { timeoutMs: Number.POSITIVE_INFINITY, intervalMs: POLL_MS, signal });
  return container.inspect();
}

/** An exited container's stdout and stderr. `tail` limits it to the last lines. */
export async function readLogs(container: Container, info: ContainerInspectInfo, tail?: number): Promise<string> {
  // With `follow`, dockerode returns a stream. Otherwise it tries to parse the log as JSON.
  const options = { stdout: true, stderr: true, follow: true as const, ...(tail === undefined ? {} : { tail }) };
  const raw = await buffer(await container.logs(options));
  return info.Config.Tty ? raw.toString() : joinFrames(raw);
}

/** Without a TTY, the log is framed: one byte for the stream, three unused, four for the length, then the payload. */
function joinFrames(raw: Buffer): string {
  const pieces: Buffer[] = [];
  for (let at = 0; at + 8 <= raw.length; ) {
    const length = raw.readUInt32BE(at + 4);
    pieces.push(raw.subarray(at + 8, at + 8 + length));
    at += 8 + length;
  }
  return Buffer.concat(pieces).toString();
}

/** How long to wait for a removal that is already in progress. */
const REMOVAL_TIMEOUT_MS = 60_000;

/** Force-removes a container, and waits until its name is free. A missing container is not an error. */
export async function remove(docker: Docker, id: string, removeVolumes: boolean, signal: AbortSignal): Promise<void> {
  const tryRemove = async () => {
    try {
      await docker.getContainer(id).remove({ force: true, v: removeVolumes });
      return true;
    } catch (error) {
      const status = (error as { statusCode?: number }).statusCode;
      if (status === 404) return true;
      // 409: a removal is already in progress.
      if (status === 409) return undefined;
      throw error;
    }
  };
  if (await poll(tryRemove, { timeoutMs: REMOVAL_TIMEOUT_MS, intervalMs: POLL_MS, signal })) return;
  throw new Error(`container ${id} is still being removed after ${REMOVAL_TIMEOUT_MS / 1000} s`);
}
