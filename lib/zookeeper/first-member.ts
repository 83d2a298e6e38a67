import type { ZookeeperClient } from "./client";
import { isZookeeperError } from "./errors";

export interface Member {
  /** Name of the node below the group's path. */
  name: string;
  data: Buffer;
}

/** The number at the end of a sequential node's name; NaN when there is none. */
export function sequenceOf(name: string): number {
  return Number(/\d{10}$/.exec(name)?.[0] ?? Number.NaN);
}

/** The members among the children of a path, lowest number first. */
export function membersInOrder(children: string[], isMember: (name: string) => boolean): string[] {
  return children
    .filter((name) => isMember(name) && !Number.isNaN(sequenceOf(name)))
    .sort((a, b) => sequenceOf(a) - sequenceOf(b));
}

/**
 * Calls back with the lowest-numbered member, or undefined, now and whenever it changes. Stops when the session ends or
 * the returned function is called.
 */
export function watchFirstMember(
  client: ZookeeperClient,
  path: string,
  isMember: (name: string) => boolean,
  listener: (first: Member | undefined) => void,
): () => void {
  let newest = 0;
  let last: string | undefined | null = null;
  const stop = client.watchChildren(path, (children) => {
    newest += 1;
    void follow(newest, membersInOrder(children, isMember));
  });
  const follow = async (generation: number, names: string[]) => {
    const isObsolete = () => generation !== newest || client.state === "expired" || client.state === "closed";
    const first = await firstReadable(client, path, names, isObsolete);
    if (!isObsolete() && first?.name !== last) {
      last = first?.name;
      listener(first);
    }
  };
  return () => {
    newest += 1;
    stop();
  };
}

/** The first of the nodes that still exists; undefined if none does or the result is no longer needed. */
async function firstReadable(
  client: ZookeeperClient,
  path: string,
  names: string[],
  isObsolete: () => boolean,
): Promise<Member | undefined> {
  for (const name of names) {
    while (!isObsolete()) {
      try {
        return { name, data: (await client.get(`${path}/${name}`)).data };
      } catch (error) {
        if (isZookeeperError(error, "NO_NODE")) {
          break;
        }
        if (!isZookeeperError(error, "CONNECTION_LOSS", "OPERATION_TIMEOUT")) {
          return undefined;
        }
      }
    }
  }
  return undefined;
}
