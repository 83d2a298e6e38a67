import { SshError } from "./ssh-connection";

/** The machine did not respond: it is deleted, powered off or partitioned. */
export class HostUnreachable extends Error {
  constructor(
    readonly host: string,
    readonly remote: boolean,
    readonly timeoutMs: number,
    cause: string,
  ) {
    const advice = remote
      ? "check that the machine is running and that `host` and `sshOpts` are correct"
      : "start the Docker engine, or set `docker:host` or DOCKER_HOST to its address";
    super(
      `Docker is not reachable at ${host}: ${cause}${remote ? ` (tried for ${timeoutMs / 1000} s)` : ""}; ${advice}`,
    );
  }
}

/** The machine responded, but its ssh server or Docker CLI rejected the connection. */
export class HostRefused extends Error {}

/** ssh errors that mean a rejected login or a local misconfiguration. */
const REJECTED =
  /permission denied|host key verification failed|remote host identification has changed|too many authentication failures|no matching|bad configuration option|unknown option|illegal option|cannot start ssh/i;

/** A line of ssh's about a connection that was accepted and closed. A jump to a missing machine adds another line. */
const DROPPED = /^(kex_exchange_identification:|Connection (closed|reset) by)/;

/** ssh's exit code for a failed connection. Any other code comes from the remote command. */
const SSH_FAILED = 255;

/** Distinguishes an unreachable machine from one that rejects us. Only an unreachable one may be treated as deleted. */
export function classify(
  error: Error,
  host: string,
  remote: boolean,
  timeoutMs: number,
): HostUnreachable | HostRefused {
  if (!(error instanceof SshError)) return new HostUnreachable(host, remote, timeoutMs, error.message);
  if (error.message.split("\n").every((line) => DROPPED.test(line))) {
    return new HostRefused(
      `the SSH server of ${host} or its bastion closes new connections: ${error.message}; it may be overloaded, or block this address for up to 10 minutes after rejected logins`,
    );
  }
  const isRejected = REJECTED.test(error.message) || (error.exitCode !== null && error.exitCode !== SSH_FAILED);
  if (!isRejected) return new HostUnreachable(host, remote, timeoutMs, error.message);
  return new HostRefused(
    `${host} is reachable, but Docker cannot be used: ${error.message}; check the user, the key and \`sshOpts\`, and that \`docker\` works for that user on the machine`,
  );
}
