import { createServer, type Server } from "node:net";

/** Below the kernel's ephemeral port range. */
const [firstBlock, blocks, blockSize] = [20_000, 120, 100];

/** Listens on a port of 127.0.0.1; undefined if it is in use. */
function listen(port: number): Promise<Server | undefined> {
  const server = createServer();
  return new Promise((resolve) => {
    server.once("error", () => resolve(undefined));
    server.listen(port, "127.0.0.1", () => resolve(server));
  });
}

/** Reserves a block of ports by listening on its first port until the process exits. Returns that port. */
async function takeBlock(): Promise<number> {
  const start = Math.floor(Math.random() * blocks);
  for (let tried = 0; tried < blocks; tried++) {
    const port = firstBlock + ((start + tried) % blocks) * blockSize;
    const held = await listen(port);
    if (!held) continue;
    held.unref();
    return port;
  }
  throw new Error(`no ports are left from ${firstBlock} on: too many tests run at once`);
}

/** Reserves a port range for an agent's tasks. */
export async function portRange(): Promise<[first: number, last: number]> {
  const held = await takeBlock();
  return [held + 1, held + blockSize - 1];
}

let left: number[] = [];

/** Returns an unused port that no other test on this host will get. */
export async function freePort(): Promise<number> {
  for (;;) {
    if (left.length === 0) {
      const held = await takeBlock();
      left = Array.from({ length: blockSize - 1 }, (_, index) => held + 1 + index);
    }
    const port = left.shift() ?? 0;
    const server = await listen(port);
    if (!server) continue;
    await new Promise((resolve) => server.close(resolve));
    return port;
  }
}
