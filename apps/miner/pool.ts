import { randomUUID } from "node:crypto";
import { createServer as createHttpServer } from "node:http";
import { createServer } from "node:net";
import { createInterface } from "node:readline";
import { zeroBits } from "./share";

/** Gives each miner its own job, counts valid shares, and serves the statistics over HTTP. */
export function servePool(difficulty: number, minersPort: number, statisticsPort: number): void {
  let shares = 0;
  let miners = 0;
  createServer((socket) => {
    const job = randomUUID();
    let last = -1;
    miners++;
    socket.on("error", () => {}).on("close", () => miners--);
    socket.write(`${job} ${difficulty}\n`);
    createInterface(socket).on("line", (line) => {
      const nonce = Number(line);
      // Each nonce counts once.
      if (!(nonce > last && zeroBits(job, nonce) >= difficulty)) return socket.destroy();
      last = nonce;
      shares++;
    });
  }).listen(minersPort);
  createHttpServer((_, response) => {
    response.setHeader("Content-Type", "application/json").end(JSON.stringify({ shares, miners, difficulty }));
  }).listen(statisticsPort);
}
