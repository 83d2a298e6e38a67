import type { ConfigPart } from "./config";

/**
 * Debian's cloud images upgrade themselves daily. That restarts keepalived and glusterd on all core machines on the
 * same day, outside Drover's health gates, so upgrades are left to `drover patch`.
 */
export const noUnattendedUpgrades: ConfigPart = {
  name: "apt",
  files: [
    {
      // apt reads its files in alphabetical order, and the last value wins. Debian's are 20auto-upgrades and 50*.
      path: "/etc/apt/apt.conf.d/99drover-no-unattended-upgrades",
      content: `// Written by Drover. Run \`drover patch\` to upgrade this machine.
APT::Periodic::Enable "0";
APT::Periodic::Unattended-Upgrade "0";
`,
    },
  ],
};
