import { expect, it, vi } from "vitest";
import { pullImages } from "./pull-images";

const denied = new Error("`sudo docker pull` on ops100 exited with code 1: unauthorized");
const images = ["registry.example/a:1", "registry.example/b:1"];

it("pulls only the missing images, and retries until the machine has logged in", async () => {
  const exec = vi.fn().mockResolvedValueOnce(`${images[0]}\n`).mockRejectedValueOnce(denied).mockResolvedValue("");
  await pullImages({ exec }, images, () => {}, 600_000);
  const pull = "sudo docker pull --quiet registry.example/b:1";
  expect(exec.mock.calls.slice(1).map(([command]) => command)).toEqual([pull, pull]);
});

it.each([
  ["the registry's error after the timeout", denied, 0],
  ["a lost connection at once", new Error("Not connected"), 600_000],
])("reports %s", async (_what, error, timeoutMs) => {
  const exec = vi.fn().mockResolvedValueOnce("").mockRejectedValue(error);
  await expect(pullImages({ exec }, images, () => {}, timeoutMs)).rejects.toBe(error);
});
