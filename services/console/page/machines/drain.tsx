import { useEffect, useRef, useState } from "preact/hooks";
import type { DrainProgress, SlaveRow } from "../../live/rows";
import { call, followPost } from "../api";
import { type Action, useAction } from "../components/action";
import { ConfirmButton } from "../components/confirm-button";
import { useCluster, useRows } from "../live";

/** Draining and undraining one slave, from this page. */
export interface Drain {
  action: Action;
  /** What the running drain has reported. */
  progress: readonly DrainProgress[];
  isRunning: boolean;
  start(agentId: string): void;
  undo(agentId: string): void;
}

const pathOf = (agentId: string) => `slaves/${encodeURIComponent(agentId)}`;

export function useDrain(): Drain {
  const action = useAction();
  const [progress, setProgress] = useState<readonly DrainProgress[]>([]);
  const following = useRef<AbortController>(null);
  useEffect(() => () => following.current?.abort(), []);
  const start = async (agentId: string) => {
    following.current = new AbortController();
    const { signal } = following.current;
    const add = (line: DrainProgress) => signal.aborted || setProgress((known) => [...known, line]);
    setProgress([{ text: "Starting the drain…" }]);
    try {
      for await (const line of followPost<DrainProgress>(`${pathOf(agentId)}/drain`, signal)) {
        add(line);
        if (line.result) return;
      }
      add({ text: "Lost the drain's progress. If the slave keeps its tasks, drain it again.", result: "failed" });
    } catch (error) {
      add({ text: (error as Error).message, result: "failed" });
    }
  };
  const undo = (agentId: string) =>
    action.run(async () => {
      await call("POST", `${pathOf(agentId)}/undrain`);
      following.current?.abort();
      setProgress([]);
    }, "The slave accepts tasks again.");
  return { action, progress, isRunning: progress.length > 0 && !progress.at(-1)?.result, start, undo };
}

/** The Drain and Undrain buttons. An interrupted drain can be repeated. */
export function DrainControls({ id, slave, drain }: { id: string; slave: SlaveRow; drain: Drain }) {
  const { name, state, isDraining } = slave;
  const isLast = !useRows("slaves").some((other) => other.name !== name && other.state === "active");
  const seconds = useCluster()?.drainTimeoutSeconds;
  return (
    <>
      {state === "drained" && (
        <button type="button" onClick={() => drain.undo(id)}>
          Undrain
        </button>
      )}
      {(state === "active" || isDraining) && !drain.isRunning && (
        <ConfirmButton
          label={isDraining ? "Drain again" : "Drain"}
          question={`Drain ${name}?`}
          confirmLabel="Drain slave"
          onConfirm={() => drain.start(id)}
        >
          {isLast ? (
            <b class="bad">No other slave is active, so all its apps stop until you undrain it. </b>
          ) : (
            "Its apps start on other slaves first. "
          )}
          Jobs may finish, and tasks that remain after {seconds} s are killed. Apps with persistent volumes stop until
          you undrain the slave.
        </ConfirmButton>
      )}
    </>
  );
}

const shownLines = 5;

/** The last lines of a drain's progress. */
export function DrainLog({ progress }: Pick<Drain, "progress">) {
  const lines = progress.map(({ text }, index) => <li key={index}>{text}</li>).slice(-shownLines);
  const tone = progress.at(-1)?.result === "failed" ? "bad" : "info";
  return (
    <div role="log" aria-label="Drain">
      {lines.length > 0 && <ul class={`plain notice tone-${tone}`}>{lines}</ul>}
    </div>
  );
}
