import { createHash } from "node:crypto";
import { unitWord } from "./unit";
import type { MachineFile } from "./user-data";

/** Files that must not be in user data, which clouds store unencrypted and serve to any process on the machine. */
export interface SecretFiles {
  /** A single word, unique on the machine. */
  name: string;
  /** Content by path, readable only by root. Updates replace the file, so containers must mount its directory. */
  files: Record<string, string>;
  /** The systemd units that read the files. They wait for the files, and restart when one changes. */
  units: readonly string[];
  /** True if the units pick up changes themselves and must not be restarted. */
  reread?: boolean;
  /** A shell command that applies the files whenever they change. If it fails, the next delivery runs it again. */
  run?: string;
}

export const markerDirectory = "/etc/drover/delivered";

/** The marker file, written after the files are delivered and the units restarted. Holds their digest and paths. */
function markerFile(name: string): string {
  return `${markerDirectory}/${name}`;
}

/** The shell command that deletes all secrets from a machine that outlives its cluster. */
export const removeSecrets = `grep -hs ^/ ${markerDirectory}/* | xargs rm -rf ${markerDirectory}`;

/** Drop-ins for user data that make units wait for their secrets. A unit whose start times out is retried. */
export function awaitSecrets(secrets: readonly Pick<SecretFiles, "name" | "units">[]): MachineFile[] {
  return secrets.flatMap(({ name, units }) =>
    units.map((unit) => ({
      path: `/etc/systemd/system/${unit}.d/await-${name}.conf`,
      content: `[Service]\nExecStartPre=/bin/sh -c ${unitWord(`until [ -e ${markerFile(name)} ]; do sleep 0.5; done`)}\n`,
    })),
  );
}

function deliveryLines({ name, files, units, reread, run }: SecretFiles): string {
  const sorted = Object.entries(files).sort();
  const digest = createHash("sha256").update(JSON.stringify(sorted)).digest("hex");
  return [
    `if ! grep -qs ${digest} ${markerFile(name)}; then`,
    ...sorted.map(([path, content]) => `  stage ${path} '${Buffer.from(content).toString("base64")}'`),
    ...sorted.map(([path]) => `  mv ${path}.new ${path}`),
    ...(units.length > 0 && !reread
      ? [`  [ ! -e ${markerFile(name)} ] || systemctl try-restart ${units.join(" ")}`]
      : []),
    ...(run ? [`  ${run}`] : []),
    `  printf '%s\\n' ${digest} ${sorted.map(([path]) => path).join(" ")} | install -D -m 0600 /dev/stdin ${markerFile(name)}`,
    "fi\n",
  ].join("\n");
}

/**
 * The root script that installs secrets, during or after boot. The script itself is secret. File contents are passed
 * only to shell builtins, so they never appear in a process list.
 */
export function renderDelivery(secrets: readonly SecretFiles[]): string {
  return `#!/bin/sh
set -eu
stage() { printf %s "$2" | base64 -d | install -D -m 0600 /dev/stdin "$1.new"; sync "$1.new"; }
${secrets.map(deliveryLines).join("")}`;
}
