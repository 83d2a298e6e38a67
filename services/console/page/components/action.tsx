import { useState } from "preact/hooks";

/** How long a success message stays on screen. */
const messageMs = 6_000;

/** A request that changes something, and its result. */
export interface Action {
  /** @param done the success message */
  run: (work: () => Promise<unknown>, done: string) => Promise<void>;
  isRunning: boolean;
  done?: string;
  error?: Error;
}

export function useAction(): Action {
  const [state, setState] = useState<Omit<Action, "run">>({ isRunning: false });
  const run = async (work: () => Promise<unknown>, done: string) => {
    setState({ isRunning: true });
    try {
      await work();
      setState({ isRunning: false, done });
      setTimeout(() => setState((state) => (state.done === done ? { isRunning: false } : state)), messageMs);
    } catch (error) {
      setState({ isRunning: false, error: error as Error });
    }
  };
  return { ...state, run };
}

/** Shows an action's result, and announces it to screen readers. */
export function Outcome({ action: { done, error } }: { action: Action }) {
  return (
    <>
      <p class="done" role="status">
        {done}
      </p>
      <p class="error" role="alert">
        {error?.message}
      </p>
    </>
  );
}
