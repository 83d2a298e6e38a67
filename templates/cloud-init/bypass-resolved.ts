import type { MachineFile } from "./user-data";

/**
 * Makes a machine's own programs read resolv.conf, as on Debian 12. Debian 13's cloud images send their queries to
 * systemd-resolved, which also asks the cloud's resolver, and stays with the fallback resolver once it has used it.
 */
export const bypassResolved: { files: MachineFile[] } = {
  files: [
    {
      path: "/etc/systemd/system/drover-resolver.service.d/30-nsswitch.conf",
      content: `[Service]\nExecStartPost=/bin/sed -i '/^hosts:/s/ resolve .!UNAVAIL=return.//' /etc/nsswitch.conf\n`,
    },
  ],
};
