import { say } from "../terminal/progress";

/** One idempotent piece of the set-up. */
export interface SetUpStep {
  name: string;
  /** The timeout of `apply`. Every note restarts it. */
  limitMinutes: number;
  /** Whether there is nothing to do. Every command that needs the step runs this, so it must be fast. */
  check(): Promise<boolean>;
  /** Makes `check` true. `note` reports progress. */
  apply(note: (text: string) => void): Promise<void>;
}

/** The longest time without a progress line. */
const reminderSeconds = 15;

/** Steps that this process has completed or checked. */
const done = new WeakSet<SetUpStep>();

/** Runs a step if it is needed, with progress lines and a timeout. */
export async function runStep(step: SetUpStep): Promise<void> {
  if (!done.has(step) && !(await step.check())) await applyStep(step);
  done.add(step);
}

async function applyStep(step: SetUpStep): Promise<void> {
  let activity = "working";
  let since = Date.now();
  let reportedAt = since;
  const report = (text: string) => {
    reportedAt = Date.now();
    say(`${step.name}: ${text}`);
  };
  report(`needed (timeout ${step.limitMinutes} min)`);
  let watch: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_, reject) => {
    watch = setInterval(() => {
      if (Date.now() - since > step.limitMinutes * 60_000) {
        reject(new Error(`timed out after ${step.limitMinutes} min: ${activity}`));
      } else if (Date.now() - reportedAt >= reminderSeconds * 1000) report(`still ${activity}`);
    }, 1000);
  });
  const note = (text: string) => {
    activity = text;
    since = Date.now();
    report(text);
  };
  try {
    await Promise.race([step.apply(note), timeout]);
    if (!(await step.check())) throw new Error("completed, but its check still fails");
  } catch (error) {
    throw new Error(`${step.name}: ${error instanceof Error ? error.message : String(error)}`);
  } finally {
    clearInterval(watch);
  }
  say(`${step.name}: ready`);
}
