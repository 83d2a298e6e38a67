import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { renderEnvFile } from "./env-file";
import { inMachine } from "./test/in-machine";
import { renderContainerUnit, unitWord } from "./unit";
import { renderUserData } from "./user-data";

const key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFvT6g8mDYVQ0L5bT2rI3m1Zc6Wn9eVxqk2Jt5sYxhQd test";

describe("user data", () => {
  const text = renderUserData({ hostname: "slave-000", sshPublicKey: key });

  it("is valid for cloud-init", async () => {
    const { status, output } = await inMachine("cat > /tmp/ud && cloud-init schema --config-file /tmp/ud", text);
    expect(output).toContain("Valid");
    expect(status).toBe(0);
  });

  it("disables password login and contains no private key", () => {
    const config = parse(text) as { ssh_pwauth: boolean; users: { lock_passwd: boolean }[] };
    expect(config.ssh_pwauth).toBe(false);
    expect(config.users.every((user) => user.lock_passwd)).toBe(true);
    expect(text).not.toContain("PRIVATE KEY");
  });
});

describe("values in files", () => {
  it("cannot break out of an env file", () => {
    expect(renderEnvFile({ A: "x y=$z 'q'" })).toBe("A=x y=$z 'q'\n");
    expect(() => renderEnvFile({ A: "x\nB=y" })).toThrow("the value of A has a line break");
    expect(() => renderEnvFile({ "A B": "x" })).toThrow('"A B" is not a valid variable name');
  });

  it("cannot break out of a unit's command", () => {
    expect(unitWord("plain-word:1")).toBe("plain-word:1");
    expect(unitWord('a "b" $c %d\n')).toBe('"a \\"b\\" $$c %%d\\n"');
    const unit = renderContainerUnit({
      name: "x",
      description: "x",
      image: "i:1",
      options: ["--env=A=b\nExecStart=/bin/false"],
      memoryMb: 32,
      cpus: 1,
    });
    expect(unit.split("\n").filter((line) => line.startsWith("ExecStart="))).toHaveLength(1);
  });
});
