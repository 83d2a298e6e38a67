import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished, vi } from "vitest";
import type { DockerInfo } from "../../../operations/docker/host-engine";

/** As macOS, Drover uses `ps` and lock folders, which work on Linux too. */
export const platforms = ["linux", "darwin"] as const;

/** Changes `process.platform` until the test ends. */
export function stubPlatform(value: string): void {
  const actual = process.platform;
  Object.defineProperty(process, "platform", { value });
  onTestFinished(() => void Object.defineProperty(process, "platform", { value: actual }));
}

/** Code for a child process that loads a module and then changes the platform, which tsx needs unchanged. */
export const requireOn = (value: string, file: string): string =>
  `[require(${JSON.stringify(file)}), Object.defineProperty(process, "platform", { value: "${value}" })][0]`;

/** A folder that is deleted when the test ends. */
export function testFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "drover-host-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

export interface MockEngine {
  /** Differences from an x86-64 engine on this host. */
  info?: Partial<DockerInfo>;
  /** The context's name and endpoint. */
  context?: string;
  /** Branches of a shell `case "$*"`, which precede the defaults. Other commands fail. */
  cases?: string;
  /** Where the command is installed, below the returned folder. */
  bin?: string;
}

/**
 * Puts a mock `docker` on PATH until the test ends. Import the subject afterwards, because it caches `docker info`.
 * @returns the folder that the mock has as $MOCK
 */
export function mockDocker({ info, context, cases = "", bin = "bin" }: MockEngine = {}): string {
  const folder = testFolder();
  const defaults = { Architecture: "x86_64", DockerRootDir: folder, Name: hostname(), OperatingSystem: "Debian" };
  const script = `#!/bin/sh
MOCK=${folder}
case "$*" in
${cases}
  info*) echo '${JSON.stringify({ ...defaults, ...info })}' ;;
  "context inspect"*) echo '${context ?? "default unix:///var/run/docker.sock"}' ;;
  *) exit 1 ;;
esac
`;
  mkdirSync(join(folder, bin), { recursive: true });
  writeFileSync(join(folder, bin, "docker"), script, { mode: 0o755 });
  vi.stubEnv("PATH", `${join(folder, bin)}:${process.env.PATH}`);
  vi.stubEnv("DOCKER_HOST", "");
  vi.resetModules();
  onTestFinished(() => void vi.unstubAllEnvs());
  return folder;
}
