import { isMainThread } from "node:worker_threads";
import { FlagError, parseFlags } from "@drover/lib/flags";
import { Framework, flags } from "./framework";
import { hash, hashInThreads } from "./miner";
import { servePool } from "./pool";

/** Runs the framework, or a task: `pool <difficulty> <port> <port>` or `mine <host> <port> <threads>`. */
function main([role, ...args]: string[]): void {
  const [first = "", second = "", third = ""] = args;
  if (role === "pool") servePool(Number(first), Number(second), Number(third));
  else if (role === "mine" && isMainThread) hashInThreads(Number(third));
  else if (role === "mine") hash(first, Number(second));
  else new Framework(parseFlags(flags, process.env, { prefix: "MINER_" }).values).start();
}

try {
  main(process.argv.slice(2));
} catch (error) {
  if (!(error instanceof FlagError)) throw error;
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 1;
}
