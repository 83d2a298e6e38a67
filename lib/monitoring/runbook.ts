/** What an alert means, and what to do about it. The text is plain, except for `code` spans. */
export interface RunbookEntry {
  meaning: string;
  steps: string[];
}

/** One entry for each alert. The console serves them at /runbook, and docs/monitoring.md has the same text. */
export const runbook = {
  QuorumLost: {
    meaning:
      "ZooKeeper has no majority. Apps without block volumes keep running, but nothing can be deployed or restarted.",
    steps: [
      "Find the failed core machines with `drover status`.",
      "Start them or repair their network. Do not replace one until the majority is back.",
    ],
  },
  LeaderMissing: {
    meaning: "Mesos, Marathon or Chronos has no leader.",
    steps: ["Read `drover logs <service>`.", "Check the core machines' disks and clocks with `drover status`."],
  },
  ServiceDown: {
    meaning: "One instance of a cluster service does not respond.",
    steps: ["Read `drover logs <service>`.", "If its machine is dead, run `drover replace <machine>`."],
  },
  SlaveMissing: {
    meaning: "A configured slave is not connected to Mesos.",
    steps: [
      "Read `drover logs mesos-agent`.",
      "If the machine is dead, run `drover replace <machine>`. During maintenance, silence the alert.",
    ],
  },
  AppCrashLooping: {
    meaning: "An app's tasks keep failing.",
    steps: ["Read `drover show <app>` and `drover logs <app>`.", "After a bad release, run `drover rollback <app>`."],
  },
  DeploymentStuck: {
    meaning: "A deployment does not finish.",
    steps: ["`drover apps` says what it is waiting for.", "Add slaves, fix the app, or run `drover rollback <app>`."],
  },
  AppNotWorking: {
    meaning: "An app or a pod lacks instances, fails its health check or has a rejected route.",
    steps: ["`drover apps` gives the reason."],
  },
  JobFailed: {
    meaning: "A job's last run failed, including its retries.",
    steps: ["Read the run's output in the console.", "Fix the cause, then run `drover run <job>`."],
  },
  JobMissed: {
    meaning: "A job is due but has not started.",
    steps: [
      "Check with `drover jobs` whether the previous run hangs.",
      "Otherwise, add slaves or relax its constraints.",
    ],
  },
  JobStuck: {
    meaning: "A run does not start or stop, or blocks the next one.",
    steps: ["`drover jobs` gives the reason."],
  },
  DiskFilling: {
    meaning: "A disk or block volume is running out of space or inodes.",
    steps: ["Find the cause with `drover ssh <machine>` and `du`.", "Delete data, or enlarge the disk."],
  },
  VolumeNotHealing: {
    meaning: "A replica of the shared volume is offline, or makes no progress in catching up.",
    steps: [
      "Find the replica with `drover status`, and check its machine and disk.",
      "On a core machine, `sudo gluster volume heal gv0 info` lists the files, including those in split brain.",
    ],
  },
  CertificateExpiring: {
    meaning: "A certificate of the public endpoint expires soon.",
    steps: [
      "Run `drover up`, which renews Drover's certificates. Replace the files of your own first.",
      "With ACME, read `drover logs edge`.",
    ],
  },
  BackupOverdue: {
    meaning: "A scheduled backup has not succeeded.",
    steps: ["`drover status` shows the last error, and `drover logs backup` the details."],
  },
  NotificationsFailing: {
    meaning: "Alertmanager cannot reach the webhook or the mail server.",
    steps: ["Read `drover logs alertmanager`, and correct `drover:alerts`."],
  },
} satisfies Record<string, RunbookEntry>;

export type AlertName = keyof typeof runbook;
