import { awaitSecrets } from "../../../templates/cloud-init/secret-files";
import type { MachineParts } from "../../machines/parts";
import { deliveryScript, type MachineSecret } from "../../machines/secrets";

/**
 * Delivers secrets to scale set members. Azure encrypts an extension's protected settings and never returns them.
 * Changed secrets change the model, which starts a rolling upgrade.
 */
export function secretsExtension(secrets: readonly MachineSecret[]) {
  return {
    name: "secrets",
    publisher: "Microsoft.Azure.Extensions",
    type: "CustomScript",
    typeHandlerVersion: "2.1",
    autoUpgradeMinorVersion: true,
    protectedSettings: { script: deliveryScript(secrets).apply((text) => Buffer.from(text).toString("base64")) },
  };
}

/** Delays set-up until the secrets have arrived. Set-up reboots, and Azure does not rerun an interrupted extension. */
export function awaitExtension(secrets: readonly MachineSecret[]): MachineParts {
  return { files: awaitSecrets(secrets.map(({ name }) => ({ name, units: ["drover-boot.service"] }))) };
}
