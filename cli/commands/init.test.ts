import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, it, vi } from "vitest";
import { root } from "../host/paths";
import { main } from "../main";
import { stackEnvironment } from "../pulumi/stack";

/** A clone of its own: other tests read stacks/ meanwhile. */
const clone = vi.hoisted(() => `${process.env.TMPDIR ?? "/tmp"}/drover-init-${process.pid}`);
vi.mock("../host/paths", async (original) => ({ ...(await original<object>()), root: clone }));

afterAll(() => {
  rmSync(clone, { recursive: true, force: true });
  vi.restoreAllMocks();
  process.exitCode = undefined;
});

it("`drover init --cloud docker` writes an environment that can run beside `local`, and never over one", async () => {
  cpSync("stacks/Pulumi.local.yaml", join(root, "stacks/Pulumi.local.yaml"));
  const printed = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  const complained = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  await main(["init", "--cloud", "docker", "demo"]);
  expect(printed.mock.calls.join()).toMatch(/Pulumi.demo.yaml is written.* npm run up -- demo\n$/);
  expect(process.exitCode).toBeUndefined();
  const [demo, local] = [stackEnvironment("demo"), stackEnvironment("local")];
  expect(demo.domain).toBe("demo.drover.localhost");
  expect(demo.subnet.cidr).not.toBe(local.subnet.cidr);
  expect(demo.frontDoor.httpsPort).not.toBe(local.frontDoor.httpsPort);

  await main(["init", "--cloud", "docker", "demo"]);
  expect(complained.mock.calls.join()).toContain("is there already");
  expect(process.exitCode).toBe(1);
});
