import { readyTimeout, scaledTimeout } from "../ready-timeout";

// The setting is not part of an SshTarget, because guards take their targets from the state: a raised value would not
// reach the deletion that timed out. A process serves one command or one Pulumi run, so it holds the value instead.

let readyTimeoutSeconds: number = readyTimeout.defaultSeconds;

/** Sets this run's `drover:readyTimeoutSeconds`. */
export function useReadyTimeout(seconds: number): void {
  readyTimeoutSeconds = seconds;
}

/** A timeout for one step on a machine, in any unit, scaled by this run's `drover:readyTimeoutSeconds`. */
export function machineTimeout(byDefault: number): number {
  return scaledTimeout(byDefault, readyTimeoutSeconds);
}
