import type { Problem } from "@drover/lib/definitions/problem";
import { useRef, useState } from "preact/hooks";
import type { EditorKind } from "../../definition";
import { Outcome, useAction } from "./action";
import { useValidation } from "./validation";

interface DefinitionEditorProps {
  kind: EditorKind;
  initial: string;
  /** The label of the submit button. */
  button: string;
  submit: (definition: object) => Promise<unknown>;
  /** The success message. */
  done: string;
  onClose?: () => void;
}

const textOf = ({ field, message }: Problem) => (field ? `${field}: ${message}` : message);

/** Edits an app or job as JSON or YAML, and marks errors and warnings on their lines. */
export function DefinitionEditor({ kind, initial, button, submit, done, onClose }: DefinitionEditorProps) {
  const [text, setText] = useState(initial);
  const action = useAction();
  const area = useRef<HTMLTextAreaElement>(null);
  const { errors, warnings, read } = useValidation(kind, text);
  const lines = text.split("\n");
  const problems = [
    ...errors.map((problem) => ({ line: problem.line, text: textOf(problem), tone: "bad" })),
    ...warnings.map((problem) => ({ line: problem.line, text: `Warning: ${textOf(problem)}`, tone: "warn" })),
  ];
  const goTo = (line: number) => {
    const offset = lines.slice(0, line - 1).reduce((sum, each) => sum + each.length + 1, 0);
    area.current?.focus();
    area.current?.setSelectionRange(offset, offset);
  };
  const onSubmit = (event: Event) => {
    event.preventDefault();
    void action.run(async () => submit(await read()), done);
  };
  return (
    <form onSubmit={onSubmit}>
      <div class="editor">
        <textarea
          ref={area}
          aria-label="Definition"
          aria-invalid={errors.length > 0}
          aria-describedby="problems"
          wrap="off"
          spellcheck={false}
          autocapitalize="off"
          rows={lines.length + 1}
          value={text}
          onInput={({ currentTarget }) => setText(currentTarget.value)}
        />
        {problems.map(
          ({ line, text, tone }) =>
            line && (
              <span
                key={line + text}
                class={`marker tone-${tone}`}
                aria-hidden="true"
                style={{ "--row": String(line - 1) }}
              >
                {text}
              </span>
            ),
        )}
      </div>
      <ul id="problems" class="plain" aria-live="polite">
        {problems.map(({ line, text, tone }) => (
          <li key={line + text} class={`notice tone-${tone}`}>
            {line && (
              <button type="button" class="link" onClick={() => goTo(line)}>
                Line {line}
              </button>
            )}{" "}
            {text}
          </li>
        ))}
      </ul>
      <div class="actions">
        <button type="submit" class="primary" disabled={action.isRunning}>
          {button}
        </button>
        {onClose && (
          <button type="button" onClick={onClose}>
            Close editor
          </button>
        )}
      </div>
      <Outcome action={action} />
    </form>
  );
}
