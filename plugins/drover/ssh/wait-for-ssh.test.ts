import { generateKeyPair } from "@drover/lib/ssh/key-pair";
import { targetAt } from "@drover/lib/ssh/test/target";
import { freePort } from "@drover/lib/test/port";
import { Server } from "ssh2";
import { expect, it, vi } from "vitest";
import { waitForSsh } from "./wait-for-ssh";

vi.mock("node:timers/promises", () => import("@drover/lib/test/instant-delay"));

it("reports an unreachable machine with the cause and its boot log", async () => {
  const port = await freePort();
  const target = { hostname: "ops100", stack: "prod", address: "127.0.0.1", port, user: "drover", privateKey: "" };
  const messages: string[] = [];
  const probe = { command: "docker version", label: "Docker" };
  const machine = { ...target, hostKeyAlias: "ops100", knownHostsFile: "/nonexistent" };
  await expect(
    waitForSsh(machine, probe, "openstack console log show drover-prod-ops100", 0.5, (line) => messages.push(line)),
  ).rejects.toThrow(
    /^ops100 is not ready after 0\.5 s: SSH to drover@127.* failed: .*ECONNREFUSED.* Its boot log: openstack console log show drover-prod-ops100$/,
  );
  expect(messages[0]).toMatch(/^waiting for SSH and Docker: SSH to .* failed/);
});

it("retries a rejected login only after OpenSSH's penalty of 5 s has expired", async () => {
  const loginTimes: number[] = [];
  const server = new Server({ hostKeys: [generateKeyPair().private] }, (client) => {
    loginTimes.push(Date.now());
    client.on("error", () => {}).on("authentication", (login) => login.reject());
  });
  const waiting = waitForSsh(await targetAt(server), { command: "true", label: "a shell" }, "journalctl", 10, () => {});
  await expect(waiting).rejects.toThrow("authentication methods failed");
  expect(loginTimes).toHaveLength(2);
  expect(loginTimes[1] - loginTimes[0]).toBeGreaterThan(5_000);
});

it("probes a slow boot over one connection and ever more rarely, and logs in again after a reboot", async () => {
  const started = Date.now();
  let [logins, probes] = [0, 0];
  const server = new Server({ hostKeys: [generateKeyPair().private] }, (client) => {
    logins++;
    client.setNoDelay(true);
    client.on("error", () => {}).on("authentication", (login) => login.accept());
    client.on("session", (accept) =>
      accept().on("exec", (start) => {
        if (++probes === 5) return client.end();
        const command = start();
        command.exit(Date.now() - started < 60_000 ? 1 : 0);
        command.end();
      }),
    );
  });
  const connection = await waitForSsh(await targetAt(server), { command: "booted", label: "it" }, "log", 900, () => {});
  connection.close();
  expect(logins).toBe(2);
  expect(probes).toBeLessThan(100);
});
