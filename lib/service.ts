import { createLogger } from "./log";

/** Calls `stop` when Docker, systemd or a terminal asks the service to stop. */
export function onStopSignal(stop: (signal: NodeJS.Signals) => unknown): void {
  process.once("SIGTERM", stop).once("SIGINT", stop);
}

/** Logs the error and exits, even if a server is already listening, so that the service is restarted. */
export function failService(name: string, error: unknown): never {
  createLogger(name, "fatal").fatal((error as Error).message);
  process.exit(1);
}
