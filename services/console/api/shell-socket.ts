import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { accessHeader } from "@drover/lib/access";
import type { Logger } from "@drover/lib/log";
import type { MarathonClient } from "@drover/lib/marathon/client";
import { findService } from "@drover/lib/marathon/read-services";
import { containersOf } from "@drover/lib/marathon/services";
import { type WebSocket, WebSocketServer } from "ws";
import type { ServiceClient } from "../service-client";
import { openShell } from "../shell/task-shell";
import { type Size, Terminal } from "../shell/terminal";
import { findAgents } from "./agents";

export const idleMinutes = 30;

/** The lifetime of a login. An open shell is never authorized again. */
export const lifeHours = 12;

/** Pings detect a dead browser, and keep proxies from closing an idle connection. */
const pingMs = 20_000;

const minuteMs = 60_000;

const maxInputBytes = 1024 * 1024;

/** The HTTP status that rejects a WebSocket request; undefined if the request is allowed. */
function rejection({ headers }: Pick<IncomingMessage, "headers">): string | undefined {
  const { origin = "", host } = headers;
  // Apps share the console's domain, so browsers also send the session cookie with WebSockets that apps open.
  if (!URL.canParse(origin) || new URL(origin).host !== host) return "403 Forbidden";
  return headers[accessHeader] === "write" ? undefined : "403 Forbidden";
}

/**
 * Serves shells at `/api/shell/<app or pod>?task=<id>`. The WebSocket opens once the shell has started. Binary messages carry
 * input and output. A text message from the browser is the terminal size as JSON; one from the server is the close reason.
 * Separate requests could reach different core machines. The shell is a Mesos session, so slaves need no further port or key.
 */
export class ShellSockets {
  private readonly server = new WebSocketServer({ noServer: true, maxPayload: maxInputBytes });

  constructor(
    private readonly marathon: MarathonClient,
    private readonly mesos: ServiceClient,
    private readonly log: Logger,
  ) {}

  /** Handles the `upgrade` event of a node:http server. */
  readonly upgrade = (request: IncomingMessage, socket: Duplex, head: Buffer): void => {
    socket.on("error", () => {});
    // A malformed request gets no response.
    this.accept(request, socket, head).catch(() => socket.destroy());
  };

  end(): void {
    for (const browser of this.server.clients) closeWith(browser, "The console is restarting.");
  }

  private async accept(request: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    const { pathname, searchParams } = new URL(request.url ?? "/", "http://console");
    const [, path] = /^\/api\/shell(\/.+)$/.exec(pathname) ?? [];
    const status = path ? rejection(request) : "404 Not Found";
    if (status || !path) {
      socket.end(`HTTP/1.1 ${status}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`);
      return;
    }
    const target = { app: decodeURIComponent(path), task: searchParams.get("task") ?? "" };
    const opened = await this.open(target).catch((error: Error) => error);
    if (opened instanceof Terminal) {
      this.log.info(target, "shell opened");
      opened.onEnd(() => this.log.info(target, "shell closed"));
      if (socket.destroyed) opened.end();
      else socket.once("close", () => opened.end());
    }
    this.server.handleUpgrade(request, socket, head, (browser) => {
      browser.on("error", () => {});
      if (opened instanceof Terminal) void serve(browser, opened);
      else closeWith(browser, `Cannot open a shell: ${opened.message}.`);
    });
  }

  private async open({ app: appId, task: taskId }: { app: string; task: string }): Promise<Terminal> {
    const app = await findService(this.marathon, appId);
    const task = app && containersOf(app).find((each) => each.taskId === taskId);
    if (!task) throw new Error("the instance is no longer running");
    const agent = (await findAgents(this.mesos)).active.find(({ id }) => id === task.slaveId);
    if (!agent) throw new Error("the slave is unreachable");
    const url = `http://${agent.address}:${agent.port}`;
    return openShell(this.mesos.preferredUrl, { id: agent.id, url }, taskId);
  }
}

function closeWith(browser: WebSocket, reason: string): void {
  browser.send(reason);
  browser.close();
}

function parseSize(text: string): Size | undefined {
  const [, columns, rows] = /^\{"columns":(\d{1,4}),"rows":(\d{1,4})\}$/.exec(text) ?? [];
  return columns && rows ? { columns: Number(columns), rows: Number(rows) } : undefined;
}

/** Connects a browser to a terminal until either one closes. */
async function serve(browser: WebSocket, terminal: Terminal): Promise<void> {
  browser.on("message", (data: Buffer, isBinary) => {
    const size = isBinary ? undefined : parseSize(data.toString());
    if (isBinary) terminal.write(data);
    else if (size) terminal.resize(size);
    else browser.terminate();
  });
  enforceTimeouts(browser, (reason) => closeWith(browser, reason));
  try {
    // Waiting for each send applies backpressure.
    for await (const part of terminal.read()) await new Promise((resolve) => browser.send(part, resolve));
    closeWith(browser, "The shell has exited.");
  } catch {
    closeWith(browser, "Lost the connection to the slave.");
  }
}

/** Applies a shell's idle and lifetime limits, and disconnects a browser that misses a ping. */
export function enforceTimeouts(
  browser: Pick<WebSocket, "on" | "ping" | "terminate">,
  end: (reason: string) => void,
): void {
  const idle = setTimeout(() => end(`Closed after ${idleMinutes} minutes without input.`), idleMinutes * minuteMs);
  const life = setTimeout(() => end(`Closed after the limit of ${lifeHours} hours.`), lifeHours * 60 * minuteMs);
  let answers = true;
  const pings = setInterval(() => {
    if (!answers) browser.terminate();
    answers = false;
    browser.ping();
  }, pingMs);
  browser.on("message", () => idle.refresh());
  browser.on("pong", () => {
    answers = true;
  });
  browser.on("close", () => {
    clearTimeout(idle);
    clearTimeout(life);
    clearInterval(pings);
  });
}
