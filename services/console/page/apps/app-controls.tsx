import { useEffect, useState } from "preact/hooks";
import type { AppRow } from "../../live/rows";
import { call, idPath } from "../api";
import type { Action } from "../components/action";
import { ConfirmButton } from "../components/confirm-button";
import { count } from "../components/format";

/** Scale, restart, suspend and remove. */
export function AppControls({ row: { id, instances, isPod }, action }: { row: AppRow; action: Action }) {
  const [desired, setDesired] = useState(String(instances));
  useEffect(() => setDesired(String(instances)), [instances]);
  const path = idPath(id);
  const scale = (to: number, done: string) => action.run(() => call("POST", `scale/${path}`, { instances: to }), done);
  const onSubmit = (event: Event) => {
    event.preventDefault();
    void scale(Number(desired), `Scaling to ${count(Number(desired), "instance")}.`);
  };
  const isDisabled = action.isRunning || instances === 0;
  return (
    <>
      <form onSubmit={onSubmit}>
        <label>
          Instances{" "}
          <input
            type="number"
            min="0"
            required
            value={desired}
            onInput={({ currentTarget }) => setDesired(currentTarget.value)}
          />
        </label>
        <button type="submit" disabled={action.isRunning || desired === String(instances)}>
          Scale
        </button>
      </form>
      <button
        type="button"
        disabled={isDisabled}
        onClick={() => action.run(() => call("POST", `restart/${path}`), "Rolling restart started.")}
      >
        Restart
      </button>
      <button type="button" disabled={isDisabled} onClick={() => scale(0, "Stopping all instances.")}>
        Suspend
      </button>
      <ConfirmButton
        label="Remove"
        question={`Remove ${id.slice(1)}?`}
        confirmLabel={isPod ? "Remove pod" : "Remove app"}
        onConfirm={() => action.run(() => call("DELETE", `apps/${path}`), "Removal started.")}
      >
        This stops all its instances and deletes its definition.
      </ConfirmButton>
    </>
  );
}
