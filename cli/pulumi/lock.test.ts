import { spawn } from "node:child_process";
import { once } from "node:events";
import { Server } from "node:net";
import { expect, it, onTestFinished, vi } from "vitest";
import { platforms, requireOn, stubPlatform } from "../host/test/other-hosts";
import { withStackLock } from "./lock";

const stack = `lock-test-${process.pid}`;

/** Starts a command that keeps the lock if it gets it. `outcome` is "locked" or the error. */
function competitor(platform: string) {
  const script = `${requireOn(platform, `${__dirname}/lock.ts`)}
    .withStackLock("${stack}", () => new Promise(() => { console.log("locked"); process.stdin.resume(); }))
    .catch((error) => console.log(error.message));`;
  const child = spawn(process.execPath, ["--require", "tsx/cjs", "--eval", script]);
  onTestFinished(() => void child.kill());
  return { child, outcome: once(child.stdout, "data").then(String) };
}

it.each(platforms)(
  "on %s, one of two simultaneous commands gets the lock, and killing it frees it",
  async (platform) => {
    stubPlatform(platform);
    const both = [competitor(platform), competitor(platform)];
    const outcomes = await Promise.all(both.map(({ outcome }) => outcome));
    expect(outcomes.toSorted()).toEqual([expect.stringContaining(`another update of ${stack} is running`), "locked\n"]);
    await expect(withStackLock("another-stack", async () => "done")).resolves.toBe("done");

    const winner = both[outcomes.indexOf("locked\n")]?.child;
    winner?.kill("SIGKILL");
    if (winner) await once(winner, "close");
    await expect(withStackLock(stack, () => withStackLock(stack, async () => "nested"))).resolves.toBe("nested");
  },
);

it("explains an unsupported platform before it takes the lock", async () => {
  stubPlatform("win32");
  await expect(withStackLock(stack, async () => "done")).rejects.toThrow("this is Windows: use WSL2");
});

it("takes the lock on macOS, which has no abstract sockets", async () => {
  stubPlatform("darwin");
  const listen = vi.spyOn(Server.prototype, "listen").mockImplementation(() => {
    throw Object.assign(new Error("listen EINVAL"), { code: "EINVAL" });
  });
  onTestFinished(() => listen.mockRestore());
  await expect(withStackLock(stack, async () => "done")).resolves.toBe("done");
});
