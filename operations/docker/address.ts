/** A Docker engine's address: a local socket, or a machine that runs `docker system dial-stdio` over ssh. */
export type Address =
  | { kind: "unix"; path: string; text: string }
  | { kind: "ssh"; user: string; host: string; port: string; text: string };

export const defaultSocket = "unix:///var/run/docker.sock";

/**
 * Parses the provider's `host`, falling back to DOCKER_HOST and then the default socket.
 * @throws Error for a malformed address or an unsupported scheme
 */
export function parseAddress(host: string | undefined, env: NodeJS.ProcessEnv = process.env): Address {
  const text = host || env.DOCKER_HOST || defaultSocket;
  const source = host ? "host" : "DOCKER_HOST";
  if (text.startsWith("unix://")) {
    const path = text.slice("unix://".length);
    if (path.startsWith("/")) return { kind: "unix", path, text };
    throw new Error(`${source} "${text}" is not a valid socket address: use unix:// and an absolute path`);
  }
  if (text.startsWith("ssh://")) return parseSsh(text, source);
  throw new Error(`${source} "${text}" is not supported: use unix://<path> or ssh://[<user>@]<address>[:<port>]`);
}

/** Excludes anything that ssh could read as an option, and all shell metacharacters. */
const SSH =
  /^ssh:\/\/(?:(?<user>[A-Za-z0-9_][\w.-]*)@)?(?:(?<name>[A-Za-z0-9_][\w.-]*)|\[(?<ipv6>[0-9a-fA-F:.]+)\])(?::(?<port>\d{1,5}))?\/?$/;

function parseSsh(text: string, source: string): Address {
  const groups = SSH.exec(text)?.groups;
  const host = groups?.name ?? groups?.ipv6;
  if (host === undefined) {
    throw new Error(
      `${source} "${text}" is not a valid ssh address: use ssh://[<user>@]<address>[:<port>], without a path or password`,
    );
  }
  return { kind: "ssh", user: groups?.user ?? "", host, port: groups?.port ?? "", text };
}
