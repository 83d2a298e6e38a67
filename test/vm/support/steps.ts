import { useReadyTimeout } from "@drover/lib/ssh/timeouts";
import { afterAll, beforeEach } from "vitest";
import { type CommandResult, run, succeeded } from "../../cluster/support/cli";

/** The largest `drover:readyTimeoutSeconds`. Emulation needs it. */
export const readyTimeoutSeconds = "3600";

/** Settings for a core in a guest, where health checks take a whole CPU and a service can stall for over 20 s. */
export const emulatedCore = { readyTimeoutSeconds, coreHealthCheckSeconds: "600", sessionTimeoutSeconds: "40" };

// The tests' own logins to guests are as slow as Drover's.
useReadyTimeout(Number(readyTimeoutSeconds));

/** Runs a command that must succeed, and prints its progress. */
export const shown = (command: string, args: readonly string[], input?: string): Promise<CommandResult> =>
  succeeded(run(command, args, { timeoutSeconds: 5400, echo: true, input }));

/**
 * Makes a file's tests the steps of one story: after a failure, the others are skipped.
 * @param cleanUp runs at the end, unless DROVER_TEST_KEEP keeps the guests for debugging
 */
export function inSteps(cleanUp: () => Promise<void> | undefined): void {
  let hasFailed = false;
  beforeEach(({ skip, onTestFailed }) => {
    skip(hasFailed, "an earlier step has failed");
    onTestFailed(() => {
      hasFailed = true;
    });
  });
  afterAll(() => (process.env.DROVER_TEST_KEEP ? undefined : cleanUp()));
}
