import type { ComponentChildren } from "preact";
import { useRef } from "preact/hooks";

interface ConfirmButtonProps {
  label: string;
  question: string;
  /** The consequences. */
  children: ComponentChildren;
  confirmLabel: string;
  onConfirm: () => void;
}

/** A button for a destructive action. It opens a confirmation dialog first. */
export function ConfirmButton({ label, question, children, confirmLabel, onConfirm }: ConfirmButtonProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  const close = () => dialog.current?.close();
  return (
    <>
      <button type="button" class="danger" onClick={() => dialog.current?.showModal()}>
        {label}
      </button>
      <dialog ref={dialog} aria-label={question}>
        <h2>{question}</h2>
        <p>{children}</p>
        <div class="actions">
          <button type="button" onClick={close}>
            Cancel
          </button>
          <button
            type="button"
            class="danger"
            onClick={() => {
              close();
              onConfirm();
            }}
          >
            {confirmLabel}
          </button>
        </div>
      </dialog>
    </>
  );
}
