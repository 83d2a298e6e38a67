import { connect } from "node:net";
import { constants, setPriority } from "node:os";
import { createInterface } from "node:readline";
import { setImmediate } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import { zeroBits } from "./share";

/** The number of hashes between yields to the event loop. */
const batch = 10_000;

/** Runs this program in worker threads, each with its own connection. Exits when any of them does. */
export function hashInThreads(threads: number): void {
  const [, program = "", ...argv] = process.argv;
  for (let thread = 0; thread < threads; thread++) {
    new Worker(program, { argv }).on("exit", () => process.exit(1));
  }
}

/** Hashes the pool's job and submits each nonce that yields a share, until the pool disconnects. */
export function hash(host: string, port: number): void {
  // Use only otherwise idle CPU time.
  setPriority(constants.priority.PRIORITY_LOW);
  const pool = connect(port, host);
  pool.on("error", () => {}).on("close", () => process.exit());
  createInterface(pool).once("line", async (line) => {
    const [job = "", difficulty] = line.split(" ");
    for (let nonce = 0; ; nonce++) {
      if (zeroBits(job, nonce) >= Number(difficulty)) pool.write(`${nonce}\n`);
      if (nonce % batch === 0) await setImmediate();
    }
  });
}
