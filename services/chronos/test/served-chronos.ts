import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { ChronosClient } from "@drover/lib/chronos/client";
import { onTestFinished } from "vitest";
import type { SimulatedChronos } from "./simulated-chronos";

/** The routes that releases up to 0.2.0 do not have. */
const addedRoutes = /\/(jobs\/status|job\/(status|run|stop|disable|enable)\/.+)$/;

/**
 * Serves a simulated Chronos's API until the test ends.
 * @param isEarlier responds like an earlier release
 */
export async function serve(
  chronos: SimulatedChronos,
  isEarlier = false,
): Promise<{ url: string; client: ChronosClient }> {
  const listener = chronos.listener();
  const server = createServer((request, response) => {
    if (isEarlier && addedRoutes.test(request.url ?? "")) response.writeHead(404).end('{"message":"Not Found"}');
    else listener(request, response);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const client = new ChronosClient(async (path, method, body) => {
    const headers = { "content-type": "application/json" };
    const response = await fetch(url + path, { method, headers, body: JSON.stringify(body) });
    const value = JSON.parse((await response.text()) || "null");
    if (!response.ok) throw Object.assign(new Error(value.message), { status: response.status });
    return value;
  });
  return { url, client };
}
