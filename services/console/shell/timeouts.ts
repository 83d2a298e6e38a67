import type { WebSocket } from "ws";

export const idleMinutes = 30;

/** The lifetime of a login. An open shell is never authorized again. */
export const lifeHours = 12;

/** Pings detect a dead browser, and keep proxies from closing an idle connection. */
const pingMs = 20_000;

const minuteMs = 60_000;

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
