import { EventEmitter } from "node:events";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { enforceTimeouts, idleMinutes, lifeHours } from "./shell-socket";

const minute = 60_000;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function mockShell(answersPings = true) {
  const browser = Object.assign(new EventEmitter(), {
    ping: () => void (answersPings && browser.emit("pong")),
    terminate: vi.fn(),
  });
  const end = vi.fn();
  enforceTimeouts(browser as never, end);
  return { browser, end };
}

it("closes an idle shell", () => {
  const { browser, end } = mockShell();
  vi.advanceTimersByTime((idleMinutes - 1) * minute);
  browser.emit("message");
  vi.advanceTimersByTime((idleMinutes - 1) * minute);
  expect(end).not.toHaveBeenCalled();
  vi.advanceTimersByTime(minute);
  expect(end).toHaveBeenCalledWith("Closed after 30 minutes without input.");
});

it("closes an active shell after the lifetime of a login", () => {
  const { browser, end } = mockShell();
  for (let minutes = 0; minutes < lifeHours * 60; minutes += 10) {
    expect(end).not.toHaveBeenCalled();
    browser.emit("message");
    vi.advanceTimersByTime(10 * minute);
  }
  expect(end).toHaveBeenCalledWith("Closed after the limit of 12 hours.");
});

it("disconnects a browser that stops answering pings", () => {
  const { browser } = mockShell(false);
  vi.advanceTimersByTime(minute);
  expect(browser.terminate).toHaveBeenCalled();
});
