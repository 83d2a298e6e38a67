import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";

const run = promisify(execFile);

const root = join(__dirname, "..", "..");

/**
 * Builds an image from images/, services/ or apps/ as `drover-test/<name>`. Docker's cache makes repeats cheap.
 * @param context the build context. Default: the image's directory.
 * @returns the tag
 */
export async function buildTestImage(name: string, context?: string): Promise<string> {
  const tag = `drover-test/${name}`;
  const folder =
    ["images", "services", "apps"].map((kind) => join(root, kind, name)).find((path) => existsSync(path)) ?? "";
  const dockerfile = join(folder, "Dockerfile");
  await docker("build", "--quiet", "--network", "host", "--file", dockerfile, "--tag", tag, context ?? folder);
  return tag;
}

/** Runs the docker CLI and returns its stdout. @throws Error with the CLI's output */
export async function docker(...args: string[]): Promise<string> {
  try {
    return (await run("docker", args, { maxBuffer: 16 * 1024 * 1024 })).stdout.trim();
  } catch (error) {
    const { stderr, stdout } = error as { stderr: string; stdout: string };
    throw new Error(`docker ${args[0]}: ${(stderr + stdout).trim()}`);
  }
}

/** Flags of `docker run` that make programs unusable by path, as the host's AppArmor profiles do inside a machine. */
export const confinedByHost = (...paths: string[]): string[] => paths.map((path) => `--volume=/dev/null:${path}:ro`);

/** A bridge network, and the host's address on it. */
export interface TestNetwork {
  name: string;
  host: string;
}

/**
 * The test network, created on demand. Unlike the default bridge, it always has a fixed MAC address. A bridge without
 * one borrows a container's, so containers lose their gateway for 30 s whenever another starts or stops.
 */
export async function testNetwork(): Promise<TestNetwork> {
  const name = "drover-test";
  const gateway = () => docker("network", "inspect", "--format", "{{(index .IPAM.Config 0).Gateway}}", name);
  const host = await gateway().catch(async () => {
    await docker("network", "create", "--label", "drover.test=network", name);
    return gateway();
  });
  return { name, host };
}
