import { expect, it, vi } from "vitest";
import { poll, retry, untilAborted, withDeadline } from "./poll";

const patient = { timeoutMs: Number.POSITIVE_INFINITY, intervalMs: 1 };
const once = { timeoutMs: 0, intervalMs: 1 };

it("poll returns the first result that is neither undefined nor false", async () => {
  const results = [undefined, false, 0, 1];
  expect(await poll(() => results.shift(), patient)).toBe(0);
});

it("poll makes one attempt even with a zero timeout", async () => {
  const check = vi.fn(() => false);
  expect(await poll(check, once)).toBeUndefined();
  expect(check).toHaveBeenCalledOnce();
});

it("poll rejects when the check throws or the signal is aborted", async () => {
  await expect(poll(() => Promise.reject(new Error("broken")), patient)).rejects.toThrow("broken");
  const controller = new AbortController();
  await expect(poll(() => controller.abort(), { ...patient, signal: controller.signal })).rejects.toThrow("aborted");
});

it("retry returns the first success, including false", async () => {
  const action = vi.fn().mockRejectedValueOnce(new Error("busy")).mockResolvedValue(false);
  expect(await retry(action, patient)).toBe(false);
  expect(action).toHaveBeenCalledTimes(2);
});

it("retry throws the last error on timeout, and a non-retryable error immediately", async () => {
  const action = vi.fn().mockRejectedValueOnce(new Error("busy")).mockRejectedValue(new Error("fatal"));
  await expect(retry(action, { ...patient, retryIf: ({ message }) => message === "busy" })).rejects.toThrow("fatal");
  await expect(retry(action, once)).rejects.toThrow("fatal");
  expect(action).toHaveBeenCalledTimes(3);
});

it("withDeadline passes on a result or an error, and rejects work that never settles", async () => {
  const timeout = new Error("too late");
  expect(await withDeadline(Promise.resolve(1), 60_000, timeout)).toBe(1);
  await expect(withDeadline(Promise.reject(new Error("failed")), 60_000, timeout)).rejects.toThrow("failed");
  await expect(withDeadline(new Promise(() => {}), 0, timeout)).rejects.toBe(timeout);
});

it("untilAborted rejects with the reason of the signal", async () => {
  const controller = new AbortController();
  expect(await untilAborted(Promise.resolve(1), controller.signal)).toBe(1);
  const pending = untilAborted(new Promise(() => {}), controller.signal);
  controller.abort(new Error("cancelled"));
  await expect(pending).rejects.toThrow("cancelled");
});
