import { Agent } from "node:http";
import { setTimeout as delay } from "node:timers/promises";
import { sendRequest } from "../http/client";

const pollMs = 500;
const timeoutMs = 5_000;

/** During a graceful shutdown, a process may still write for up to a second after closing its port. */
const shutdownGraceMs = 1_500;

/**
 * Calls back when a server that responded earlier keeps refusing connections: its machine is up, so the process has
 * exited. A timeout proves nothing. Returns a function that stops watching.
 * @param address `host:port`
 */
export function watchForExit(address: string, onExit: () => void): () => void {
  const agent = new Agent({ keepAlive: true });
  let isStopped = false;
  const watch = async () => {
    /** When the process may last have been alive. Infinite until its first response. */
    let aliveAtMs = Number.POSITIVE_INFINITY;
    while (!isStopped) {
      const result = await ping(address, agent);
      if (result === "responded" || (result === "unknown" && aliveAtMs < Date.now())) aliveAtMs = Date.now();
      else if (result === "refused" && Date.now() - aliveAtMs > shutdownGraceMs) break;
      await delay(pollMs, undefined, { ref: false });
    }
    agent.destroy();
    if (!isStopped) onExit();
  };
  void watch();
  return () => {
    isStopped = true;
  };
}

function ping(address: string, agent: Agent): Promise<"responded" | "refused" | "unknown"> {
  return sendRequest(`http://${address}/ping`, { agent, timeoutMs }).then(
    () => "responded",
    ({ code }: NodeJS.ErrnoException) => (code === "ECONNREFUSED" ? "refused" : "unknown"),
  );
}
