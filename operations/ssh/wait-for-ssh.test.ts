import { freePort } from "@drover/lib/test/port";
import { expect, it } from "vitest";
import { waitForSsh } from "./wait-for-ssh";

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
