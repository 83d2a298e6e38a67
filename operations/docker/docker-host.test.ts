import { expect, it, onTestFinished, vi } from "vitest";
import { DockerHost } from "./docker-host";
import { HostUnreachable } from "./unreachable";

it("waits for a silent machine as long as its SSH options allow", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "Date"] });
  const options = ["-F", "none", "-o", "ProxyCommand=cat >/dev/null", "-o", "ConnectTimeout=60"];
  const host = new DockerHost("ssh://drover@busy.invalid", options);
  onTestFinished(() => {
    host.close();
    vi.useRealTimers();
  });
  const settled = vi.fn();
  host.use("short", new AbortController().signal, async () => {}).then(settled, settled);
  await vi.advanceTimersByTimeAsync(59_000);
  expect(settled).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(1_000);
  expect(settled).toHaveBeenCalledWith(expect.any(HostUnreachable));
});
