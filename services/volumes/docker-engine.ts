import { get } from "node:http";
import { json } from "node:stream/consumers";
import * as z from "zod";

/** A container that is running, or that Docker is working on. */
export interface ActiveContainer {
  name: string;
  running: boolean;
  /** Docker is starting it, cleaning up after it, or copying files from or to it. */
  locked: boolean;
}

/** Finds the active containers that are configured with a volume. @throws Error when Docker does not answer */
export type ActiveContainers = (volume: string) => Promise<ActiveContainer[]>;

const listTimeoutMs = 10_000;

/** A slow answer counts as a lock too, which errs on the safe side. */
const lockedAfterMs = 1_000;

const listed = z.array(
  z.object({
    Id: z.string(),
    State: z.string(),
    Names: z.array(z.string()).nullish(),
    Mounts: z.array(z.object({ Name: z.string().optional(), Driver: z.string().optional() })).nullish(),
  }),
);

const inspected = z.object({ State: z.object({ Running: z.boolean() }) });

/** Sends a GET to Docker's API. @returns undefined for 404 */
export function readDocker(socketPath: string | undefined, path: string, signal: AbortSignal): Promise<unknown> {
  return new Promise((resolve, reject) => {
    if (!socketPath) throw new Error("VOLUMES_DOCKER_SOCKET is not set");
    get({ socketPath, path, signal, agent: false }, (response) => {
      const { statusCode } = response;
      if (statusCode === 200) return json(response).then(resolve, reject);
      response.resume();
      return statusCode === 404 ? resolve(undefined) : reject(new Error(`GET ${path} returned ${statusCode}`));
    }).on("error", reject);
  });
}

/**
 * Queries this slave's Docker engine, read-only. Docker has no "starting" state, but it holds a container's lock from
 * before the first Mount call until the process runs. Inspecting a container waits for that lock; listing does not.
 * The sources of Docker 20.10 and 28.2 lock in the same way.
 * @param socketPath without it every query fails
 */
export function dockerEngine(socketPath: string | undefined): ActiveContainers {
  const read = (path: string, signal: AbortSignal) => readDocker(socketPath, path, signal);

  async function inspect({ Id, Names, State }: z.infer<typeof listed>[number]): Promise<ActiveContainer> {
    const name = Names?.[0]?.slice(1) ?? Id;
    const timeout = AbortSignal.timeout(lockedAfterMs);
    try {
      const body = await read(`/containers/${Id}/json`, timeout);
      return { name, running: body !== undefined && inspected.parse(body).State.Running, locked: false };
    } catch (error) {
      if (!timeout.aborted) throw error;
      return { name, running: State === "running" || State === "paused", locked: true };
    }
  }

  return async (volume) => {
    // Docker's own volume filter is case-sensitive, and volume names are not.
    const all = listed.parse(await read("/containers/json?all=1", AbortSignal.timeout(listTimeoutMs)));
    const configured = all.filter(({ Mounts }) =>
      Mounts?.some(({ Name, Driver }) => Driver !== "local" && Name?.toLowerCase() === volume),
    );
    return (await Promise.all(configured.map(inspect))).filter(({ running, locked }) => running || locked);
  };
}
