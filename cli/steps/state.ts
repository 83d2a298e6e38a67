import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { backendDir, passphraseFile, pulumiHome } from "../host/paths";
import type { SetUpStep } from "./step";

/** The project's local Pulumi backend, and the passphrase that encrypts its secrets. */
export const state: SetUpStep = {
  name: "state folder",
  limitMinutes: 1,
  async check() {
    return existsSync(backendDir) && existsSync(pulumiHome) && existsSync(passphraseFile);
  },
  async apply() {
    await mkdir(backendDir, { recursive: true, mode: 0o700 });
    await mkdir(pulumiHome, { recursive: true, mode: 0o700 });
    if (!existsSync(passphraseFile)) {
      await writeFile(passphraseFile, randomBytes(32).toString("base64url"), { mode: 0o600 });
    }
  },
};
