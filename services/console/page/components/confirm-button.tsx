import type { ComponentChildren } from "preact";
import { useRef } from "preact/hooks";

interface ConfirmButtonProps {
  label: string;
  question: string;
  /** The consequences. */
  children: ComponentChildren;
  confirmLabel: string;
  onConfirm: () => void;
  /** A second way to confirm. */
  alternative?: { label: string; onConfirm: () => void };
  /** For a button in a table: what its row is about. */
  inRowOf?: string;
}

/** A button for a destructive action. It opens a confirmation dialog first. */
export function ConfirmButton(props: ConfirmButtonProps) {
  const { label, question, children, confirmLabel, onConfirm, alternative, inRowOf } = props;
  const choices = [...(alternative ? [alternative] : []), { label: confirmLabel, onConfirm }];
  const dialog = useRef<HTMLDialogElement>(null);
  const close = () => dialog.current?.close();
  return (
    <>
      <button
        type="button"
        class={inRowOf ? "link danger" : "danger"}
        aria-label={inRowOf && `${label} ${inRowOf}`}
        onClick={() => dialog.current?.showModal()}
      >
        {label}
      </button>
      <dialog ref={dialog} aria-label={question}>
        <h2>{question}</h2>
        <p>{children}</p>
        <div class="actions">
          <button type="button" onClick={close}>
            Cancel
          </button>
          {choices.map((choice) => (
            <button
              key={choice.label}
              type="button"
              class="danger"
              onClick={() => {
                close();
                choice.onConfirm();
              }}
            >
              {choice.label}
            </button>
          ))}
        </div>
      </dialog>
    </>
  );
}
