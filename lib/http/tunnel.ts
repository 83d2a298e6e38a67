import { Agent } from "node:http";
import type { Duplex } from "node:stream";
import { type Credentials, formatCredentials } from "../credentials";
import { sendRequest } from "./client";

/** Opens a connection, usually an SSH tunnel through a machine. */
export interface Dial {
  (address: string, port: number): Promise<Duplex>;
  /** The credentials that the service on a port requires. Default: none. */
  credentialsFor?: (port: number) => Promise<Credentials | undefined>;
}

/** A machine's name and private address. */
export interface Member {
  hostname: string;
  address: string;
}

export interface TunnelResponse {
  status: number;
  body: string;
}

export interface TunnelRequest {
  method: string;
  path: string;
  /** JSON. */
  body?: string;
  timeoutMs: number;
}

/** Sends a GET through a tunnel. Redirects are not followed, because callers need this particular server's response. */
export function get(
  dial: Dial,
  address: string,
  port: number,
  path: string,
  timeoutMs: number,
): Promise<TunnelResponse> {
  return tunnelRequest(dial, address, port, { method: "GET", path, timeoutMs });
}

/** Sends a request through a tunnel. */
export async function tunnelRequest(
  dial: Dial,
  address: string,
  port: number,
  request: TunnelRequest,
): Promise<TunnelResponse> {
  const { method, path, body, timeoutMs } = request;
  const credentials = await dial.credentialsFor?.(port);
  const auth = credentials && formatCredentials(credentials);
  const socket = await dial(address, port);
  const agent = new Agent();
  agent.createConnection = () => socket;
  const headers = { connection: "close", ...(body !== undefined && { "content-type": "application/json" }) };
  const options = { agent, method, path, headers, auth, body, timeoutMs };
  try {
    const response = await sendRequest(`http://${address}:${port}${path}`, options);
    return { status: response.status, body: response.body };
  } catch (error) {
    socket.destroy();
    throw error;
  }
}
