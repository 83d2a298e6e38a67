import { expect, test, vi } from "vitest";
import { poll, retry } from "./poll";

const patient = { timeoutMs: Number.POSITIVE_INFINITY, intervalMs: 1 };
const once = { timeoutMs: 0, intervalMs: 1 };

test("poll returns the first result that is neither undefined nor false", async () => {
  const results = [undefined, false, 0, 1];
  expect(await poll(() => results.shift(), patient)).toBe(0);
});

test("poll makes one attempt even with a zero timeout", async () => {
  const check = vi.fn(() => false);
  expect(await poll(check, once)).toBeUndefined();
  expect(check).toHaveBeenCalledOnce();
});

test("poll rejects when the check throws or the signal is aborted", async () => {
  await expect(poll(() => Promise.reject(new Error("broken")), patient)).rejects.toThrow("broken");
  const controller = new AbortController();
  await expect(poll(() => controller.abort(), { ...patient, signal: controller.signal })).rejects.toThrow("aborted");
});

test("retry returns the first success, including false", async () => {
  const action = vi.fn().mockRejectedValueOnce(new Error("busy")).mockResolvedValue(false);
  expect(await retry(action, patient)).toBe(false);
  expect(action).toHaveBeenCalledTimes(2);
});

test("retry throws the last error on timeout, and a non-retryable error immediately", async () => {
  const action = vi.fn().mockRejectedValueOnce(new Error("busy")).mockRejectedValue(new Error("fatal"));
  await expect(retry(action, { ...patient, retryIf: ({ message }) => message === "busy" })).rejects.toThrow("fatal");
  await expect(retry(action, once)).rejects.toThrow("fatal");
  expect(action).toHaveBeenCalledTimes(3);
});
