import { createHash } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { exec } from "../../../cli/host/exec";
import { portableJson } from "./fixture";

/**
 * Makes a recorded backup small enough for the repository, without changing its format: a volume keeps the files of
 * its top folder, and the state keeps the resources that hold data. The manifest gets their new checksums.
 */
export async function shrinkBackup(folder: string, checkoutFolder: string): Promise<void> {
  const read = (name: string) => JSON.parse(readFileSync(join(folder, name), "utf8"));
  const manifest = read("manifest.json");
  if (!existsSync(join(folder, "state.json"))) return;
  for (const { file } of manifest.blockVolumes) {
    const script = `gzip -dc "$1" | tar --delete --wildcards './*/?*' | gzip -n >"$1.new" && mv "$1.new" "$1"`;
    await exec("bash", ["-o", "pipefail", "-c", script, "shrink", join(folder, file)], { timeoutMs: 60_000 });
  }
  const saved = read("state.json");
  const state = JSON.parse(saved.deployment);
  const { deployment } = state;
  deployment.resources = deployment.resources.filter(({ type }: { type: string }) =>
    /Stack|Identity|BlockVolume/.test(type),
  );
  writeFileSync(
    join(folder, "state.json"),
    `${JSON.stringify({ ...saved, deployment: portableJson(state, checkoutFolder) }, null, 2)}\n`,
  );
  for (const name of Object.keys(manifest.files)) {
    const content = readFileSync(join(folder, name));
    manifest.files[name] = { bytes: content.length, sha256: createHash("sha256").update(content).digest("hex") };
  }
  writeFileSync(join(folder, "manifest.json"), `${JSON.stringify(manifest, null, 2)}\n`);
}
