import http from "node:http";
import https from "node:https";
import net from "node:net";

export interface ProbeResponse {
  status: number;
  contentType: string;
  /** At most the first 16 KB. */
  body: string;
}

const bodyLimit = 16 * 1024;

/** Sends one GET. Certificates are not verified, because a task's certificate rarely matches the agent's host name. */
export function probeHttp(url: string, timeoutMs: number): Promise<ProbeResponse> {
  return new Promise((resolve, reject) => {
    const secure = url.startsWith("https:");
    const options = { headers: { accept: "*/*", "user-agent": "Marathon", connection: "close" } };
    const request = secure
      ? https.get(url, { ...options, rejectUnauthorized: false, agent: false })
      : http.get(url, { ...options, agent: false });
    const timer = setTimeout(() => request.destroy(new Error(`no response within ${timeoutMs} ms`)), timeoutMs);
    const end = (settle: () => void) => {
      clearTimeout(timer);
      settle();
    };
    request.on("error", (error) => end(() => reject(error)));
    request.on("response", (response) => {
      let body = "";
      response.setEncoding("utf8");
      response.on("data", (text: string) => {
        body = (body + text).slice(0, bodyLimit);
      });
      response.on("error", (error) => end(() => reject(error)));
      response.on("end", () => {
        const { statusCode: status = 0, headers } = response;
        end(() => resolve({ status, contentType: headers["content-type"] ?? "text/plain", body }));
      });
    });
  });
}

/** Resolves if a TCP connection can be opened. */
export function probeTcp(host: string, port: number, timeoutMs: number): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = net.connect({ host, port });
    const timer = setTimeout(() => socket.destroy(new Error(`no connection within ${timeoutMs} ms`)), timeoutMs);
    socket.on("close", () => clearTimeout(timer));
    socket.on("error", reject);
    socket.on("connect", () => {
      socket.destroy();
      resolve();
    });
  });
}
