import { expect, it } from "vitest";
import { sshArgs } from "./ssh-options";

const login = { key: "key", stack: "ci", hostname: "ops110", instance: "first" };

it("allows a busy host 30 s for each SSH handshake", () => {
  expect(sshArgs(login)).toContain("ConnectTimeout=30");

  const throughJumpHost = sshArgs({ ...login, jump: { hostname: "ops100", address: "192.0.2.1", instance: "first" } });
  expect(throughJumpHost).toContain("ConnectTimeout=60");
  expect(throughJumpHost.find((arg) => arg.startsWith("ProxyCommand="))).toContain("ConnectTimeout=30");
});
