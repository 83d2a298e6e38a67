import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { parse } from "yaml";
import type { MachineFile } from "../../machine/config";

/**
 * Runs a script in the machine image, which has the real cloud-init and systemd.
 * @param options `docker run` options. Default: no network.
 */
export function inMachine(
  script: string,
  input: string,
  options: readonly string[] = ["--network=none"],
): Promise<{ status: number | null; output: string }> {
  const { images } = JSON.parse(readFileSync(`${process.env.DROVER_STATE_DIR ?? ".drover"}/images.json`, "utf8")) as {
    images: Readonly<Record<string, string>>;
  };
  const labels = ["--label", "drover.test=cloud-init"];
  const args = ["run", "--rm", "-i", ...labels, ...options, images.machine ?? "", "sh", "-c", script];
  return new Promise((resolve) => {
    const child = execFile("docker", args, { timeout: 60_000 }, (_error, stdout, stderr) =>
      resolve({ status: child.exitCode, output: stdout + stderr }),
    );
    // A script may exit without reading its input.
    child.stdin?.on("error", () => {}).end(input);
  });
}

/** The files of a machine's user data. */
export function filesOf(userData: string): MachineFile[] {
  return (parse(userData) as { write_files: MachineFile[] }).write_files;
}

/** Stubs the binaries that a machine extracts at first boot, because systemd-analyze checks that they exist. */
function placePrograms(files: readonly MachineFile[]): string {
  return files
    .flatMap(({ content }) => /^ExecStart=(\/opt\/\S+)/m.exec(content)?.[1] ?? [])
    .map((program) => `mkdir -p $(dirname ${program}) && ln -s /bin/true ${program}\n`)
    .join("");
}

/** Shell lines that put the files in their places. */
export function placeFiles(files: readonly MachineFile[]): string {
  const lines = files
    .map(({ path, content, permissions = "0644" }) => {
      const encoded = Buffer.from(content).toString("base64");
      return `mkdir -p $(dirname ${path}) && printf %s '${encoded}' | base64 -d > ${path} && chmod ${permissions} ${path}\n`;
    })
    .join("");
  return lines + placePrograms(files);
}
