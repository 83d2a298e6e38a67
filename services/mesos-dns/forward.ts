import { createSocket } from "node:dgram";
import { connect } from "node:net";
import type { Resolver } from "./config";
import { framed, messagesIn } from "./tcp-messages";

export type Transport = "udp" | "tcp";

/**
 * Forwards a query unchanged, over the same transport, to each resolver in turn, and returns the first response.
 * @throws Error if every resolver fails or times out
 */
export async function forward(
  query: Buffer,
  transport: Transport,
  resolvers: readonly Resolver[],
  timeoutMs: number,
): Promise<Buffer> {
  const reasons: string[] = [];
  for (const resolver of resolvers) {
    try {
      return await (transport === "udp" ? queryOverUdp : queryOverTcp)(query, resolver, timeoutMs);
    } catch (error) {
      reasons.push(`${resolver.address}:${resolver.port}: ${(error as Error).message}`);
    }
  }
  throw new Error(`no resolver responded (${reasons.join("; ")})`);
}

/** The resolvers of the longest zone that contains the name, or else the default resolvers. */
export function resolversFor(
  name: string,
  zones: Readonly<Record<string, Resolver[]>>,
  defaults: readonly Resolver[],
): readonly Resolver[] {
  const lower = `.${name.toLowerCase().replace(/\.$/, "")}`;
  const zone = Object.keys(zones)
    .filter((candidate) => lower.endsWith(`.${candidate.toLowerCase()}`))
    .sort((a, b) => b.length - a.length)[0];
  return (zone !== undefined && zones[zone]) || defaults;
}

/** A connected socket receives only from that server. The response's id must also match the query's. */
function queryOverUdp(query: Buffer, { address, port }: Resolver, timeoutMs: number): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const socket = createSocket("udp4");
    const end = (then: () => void) => {
      clearTimeout(timer);
      socket.close();
      then();
    };
    const timer = setTimeout(() => end(() => reject(new Error(`no response within ${timeoutMs} ms`))), timeoutMs);
    socket.once("error", (error) => end(() => reject(error)));
    socket.on("message", (response) => {
      if (response.length >= 12 && response.readUInt16BE(0) === query.readUInt16BE(0)) end(() => resolve(response));
    });
    socket.connect(port, address, () => socket.send(query));
  });
}

/** Uses a new connection for each query. */
async function queryOverTcp(query: Buffer, { address, port }: Resolver, timeoutMs: number): Promise<Buffer> {
  const socket = connect(port, address, () => socket.write(framed(query)));
  socket.setTimeout(timeoutMs, () => socket.destroy(new Error(`no response within ${timeoutMs} ms`)));
  for await (const response of messagesIn(socket)) return response;
  throw new Error("the connection was closed without a response");
}
