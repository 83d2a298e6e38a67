import * as z from "zod";
import { cloudNames, sections } from "./clouds";
import { policy } from "./policy-schema";
import { backupSettings } from "./settings/backup";
import { housekeepingSettings } from "./settings/housekeeping";
import { machineSettings } from "./settings/machines";
import { monitoringSettings } from "./settings/monitoring";
import { networkSettings } from "./settings/network";
import { securitySettings } from "./settings/security";
import { serviceSettings } from "./settings/services";
import { storageSettings } from "./settings/storage";

/** The settings in stacks/Pulumi.<environment>.yaml. Their doc comments become docs/configuration.md. */
export const configuration = z.strictObject({
  /** Where machines come from. */
  cloud: z.enum(cloudNames).default("docker"),
  ...machineSettings,
  /** In production, disks and volumes are protected from deletion and outlive the stack. */
  purpose: z.enum(["test", "production"]).default("test"),
  ...networkSettings,
  ...storageSettings,
  ...backupSettings,
  ...monitoringSettings,
  ...housekeepingSettings,
  ...serviceSettings,
  ...securitySettings,
  ...sections,
  /** Levels and parameters of the policy pack, and permission to delete data. */
  policy,
});

export type Configuration = z.infer<typeof configuration>;
