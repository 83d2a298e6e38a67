const pollIntervalMs = 1_000;

/** Exits when the Pulumi engine that started this plugin is gone. A killed engine cannot stop its plugins. */
export function exitWithEngine(): void {
  const engine = process.ppid;
  setInterval(() => {
    if (process.ppid !== engine) process.exit(1);
  }, pollIntervalMs).unref();
}
