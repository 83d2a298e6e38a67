import { relative } from "node:path";
import { binDir, passphraseFile, pulumiHome, root, stateDir } from "../host/paths";
import { credentialsDir, currentBackend, usersVariables } from "./backend";

export { localBackendUrl as backendUrl } from "./backend";

/** Concurrent resource operations. Most wait for a machine, and with Pulumi's default they would block the others. */
const parallel = 32;

/** The variables that Pulumi runs with in this project, except PATH. The user's backend and passphrase take precedence. */
export function pulumiEnv(): Record<string, string> {
  const { PULUMI_CONFIG_PASSPHRASE, PULUMI_CONFIG_PASSPHRASE_FILE } = usersVariables();
  const passphraseGiven = PULUMI_CONFIG_PASSPHRASE !== undefined || PULUMI_CONFIG_PASSPHRASE_FILE !== undefined;
  const credentials = credentialsDir();
  return {
    PULUMI_HOME: pulumiHome,
    PULUMI_BACKEND_URL: currentBackend().url,
    ...(credentials && { PULUMI_CREDENTIALS_PATH: credentials }),
    ...(passphraseGiven ? {} : { PULUMI_CONFIG_PASSPHRASE_FILE: passphraseFile }),
    PULUMI_SKIP_UPDATE_CHECK: "true",
    // Pulumi would download the plugins of all clouds. Set-up installs the one that is needed.
    PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "true",
    PULUMI_PARALLEL: process.env.PULUMI_PARALLEL ?? String(parallel),
    // Pulumi serializes the whole state at every step, which triggers several garbage collections by default.
    GOGC: process.env.GOGC ?? "400",
    DROVER_STATE_DIR: relative(root, stateDir),
  };
}

/** PATH with the toolchain first. */
export function toolPath(): string {
  return [binDir, ...(process.env.PATH ?? "").split(":").filter((dir) => dir !== binDir)].join(":");
}
