import { IfCanWrite } from "./if-can-write";
import { CodeBlock } from "./page-parts";

/** A read-only definition with an Edit button. */
export function DefinitionView({ text, onEdit }: { text: string; onEdit: () => void }) {
  return (
    <div class="definition-view">
      <IfCanWrite>
        <button type="button" onClick={onEdit}>
          Edit
        </button>
      </IfCanWrite>
      <CodeBlock>{text}</CodeBlock>
    </div>
  );
}
