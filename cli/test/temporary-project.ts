import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, vi } from "vitest";

/**
 * Selects an empty project that has this checkout installed, until the test file ends. The project's paths are fixed
 * when they are first imported, so call this in `vi.hoisted`.
 */
export function useTemporaryProject() {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "drover-project-")));
  afterAll(() => rmSync(folder, { recursive: true }));

  /** Writes text as it is, and other values as JSON. */
  function write(path: string, content: unknown, mode?: number): void {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), typeof content === "string" ? content : JSON.stringify(content), { mode });
  }

  /** Puts a shell script first on PATH. It has the project's folder as $PROJECT. */
  function mockCommand(name: string, script: string): void {
    write(`bin/${name}`, `#!/bin/sh\nPROJECT='${folder}'\n${script}\n`, 0o755);
  }

  write("Pulumi.yaml", "name: drover\n");
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(join(__dirname, "..", ".."), join(folder, "node_modules", "drover"));
  vi.stubEnv("DROVER_PROJECT_DIR", folder);
  vi.stubEnv("DROVER_STATE_DIR", undefined);
  vi.stubEnv("PATH", `${join(folder, "bin")}:${process.env.PATH}`);
  return { folder, write, mockCommand };
}
