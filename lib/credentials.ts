export interface Credentials {
  user: string;
  password: string;
}

/** `user:password` */
export function formatCredentials({ user, password }: Credentials): string {
  return `${user}:${password}`;
}

/** The Authorization header for basic authentication. */
export function basicHeader(credentials: Credentials): string {
  return `Basic ${Buffer.from(formatCredentials(credentials)).toString("base64")}`;
}

/**
 * Parses one `user:password` per line. During a rotation there are several: servers accept all, clients send the first.
 * @throws Error that never contains a password
 */
export function parseCredentials(text: string): Credentials[] {
  return text.split("\n").map((line) => {
    const colon = line.indexOf(":");
    if (colon < 1) throw new Error("must be user:password");
    return { user: line.slice(0, colon), password: line.slice(colon + 1) };
  });
}
