import { say } from "../terminal/progress";

/** One idempotent piece of the set-up. */
export interface Step {
  name: string;
  /** How long `apply` may take for what it has said last, in minutes. */
  limitMinutes: number;
  /** True when there is nothing to do. Must be quick: all checks together take well under a second. */
  check(): Promise<boolean>;
  /** Makes `check` true. `note` says what is being waited for. Throws an error that says what to do. */
  apply(note: (text: string) => void): Promise<void>;
}

/** Seconds between two reminders of a step that is still at work. */
const reminderSeconds = 15;

/** Steps that this process has completed or checked. */
const done = new WeakSet<Step>();

/** Runs a step if it is needed, with progress lines and a timeout. */
export async function runStep(step: Step): Promise<void> {
  if (!done.has(step) && !(await step.check())) await applyStep(step);
  done.add(step);
}

async function applyStep(step: Step): Promise<void> {
  let doing = "working";
  let since = Date.now();
  let said = since;
  const tell = (text: string) => {
    said = Date.now();
    say(`${step.name}: ${text}`);
  };
  tell(`needed (limit ${step.limitMinutes} min)`);
  let watch: NodeJS.Timeout | undefined;
  const isLate = new Promise<never>((_, reject) => {
    watch = setInterval(() => {
      if (Date.now() - since > step.limitMinutes * 60_000) {
        reject(new Error(`not done within ${step.limitMinutes} min: ${doing}`));
      } else if (Date.now() - said >= reminderSeconds * 1000) tell(`still ${doing}`);
    }, 1000);
  });
  const note = (text: string) => {
    doing = text;
    since = Date.now();
    tell(text);
  };
  try {
    await Promise.race([step.apply(note), isLate]);
    if (!(await step.check())) throw new Error("done, but its check still fails");
  } catch (error) {
    throw new Error(`${step.name}: ${error instanceof Error ? error.message : String(error)}`);
  } finally {
    clearInterval(watch);
  }
  say(`${step.name}: ready`);
}
