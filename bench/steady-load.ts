import { connect, type Socket } from "node:net";
import { waitFor } from "@drover/lib/test/wait";

/** Every nth request opens a new connection. Many more would exhaust the host's ports. */
const newEvery = 10;
/** Further requests queue, which lowers the measured rate. */
const mostUnderWay = 200;
const silenceTimeoutMs = 10_000;

export interface LoadTarget {
  address: string;
  port: number;
  hostName: string;
  perSecond: number;
}

export interface LoadResult {
  /** Completed requests, including failed ones. */
  perSecond: number;
  /** The reason for each request without a complete 200 response. */
  failures: string[];
}

/**
 * Sends GET requests at a steady rate while `work` runs, without retries. Uses raw sockets, because the client shares
 * its cores with the cluster.
 */
export async function underLoad(target: LoadTarget, work: () => Promise<unknown>): Promise<LoadResult> {
  const head = `GET / HTTP/1.1\r\nHost: ${target.hostName}\r\n`;
  const [idle, busy] = [new Set<Socket>(), new Set<Socket>()];
  const failures: string[] = [];

  const open = (isKept: boolean): Socket => {
    const socket = connect({ host: target.address, port: target.port, noDelay: true, timeout: silenceTimeoutMs });
    const end = (reason: string) => {
      if (busy.delete(socket)) failures.push(reason);
      idle.delete(socket);
      socket.destroy();
    };
    let text = "";
    socket.on("data", (data: Buffer) => {
      text += data.toString("latin1");
      const headEnd = text.indexOf("\r\n\r\n");
      if (headEnd < 0) return;
      const answer = text.slice(0, headEnd);
      if (!answer.startsWith("HTTP/1.1 200")) return end(answer.slice(0, 12));
      const length = /^content-length: *(\d+)/im.exec(answer)?.[1];
      // Without Content-Length the response is chunked, and ends with an empty chunk.
      const isWhole = length ? text.length >= headEnd + 4 + Number(length) : text.endsWith("\r\n0\r\n\r\n");
      if (!isWhole) return;
      text = "";
      busy.delete(socket);
      if (isKept && !/^connection: *close/im.test(answer)) idle.add(socket);
      else socket.destroy();
    });
    return socket
      .on("error", (error: NodeJS.ErrnoException) => end(error.code ?? error.message))
      .on("end", () => end("closed before the answer's end"))
      .on("timeout", () => end("no answer"));
  };

  let sent = 0;
  const startMs = performance.now();
  const seconds = () => (performance.now() - startMs) / 1000;
  const timer = setInterval(() => {
    for (const due = seconds() * target.perSecond; sent < due && busy.size < mostUnderWay; sent++) {
      const isKept = sent % newEvery !== 0;
      const [socket = open(isKept)] = isKept ? idle : [];
      idle.delete(socket);
      busy.add(socket);
      socket.write(isKept ? `${head}\r\n` : `${head}Connection: close\r\n\r\n`);
    }
  }, 5);
  try {
    await work().finally(() => clearInterval(timer));
    const perSecond = (sent - busy.size) / seconds();
    await waitFor("the last answers", () => busy.size === 0, 2 * silenceTimeoutMs);
    return { perSecond, failures };
  } finally {
    for (const socket of [...idle, ...busy]) socket.destroy();
  }
}
