import { useEffect, useMemo, useState } from "preact/hooks";
import type { TaskRow } from "../../tasks/task-row";
import { fetchText } from "../api";
import { CodeBlock } from "../components/page-parts";
import { parseAnsi } from "./segments";
import { StyledText } from "./styled-text";

/** The last lines of a task's stdout and stderr. */
export function TaskOutput({ task }: { task: TaskRow }) {
  return (
    <div class="columns task-output">
      <OutputFile task={task} file="stdout" />
      <OutputFile task={task} file="stderr" />
    </div>
  );
}

function OutputFile({ task: { outputPath, state }, file }: { task: TaskRow; file: string }) {
  const [result, setResult] = useState<{ text?: string; note?: string }>({ note: "Loading…" });
  useEffect(() => {
    let isCurrent = true;
    void fetchText("GET", `${outputPath}/${file}`)
      .then(
        (text) => (text ? { text } : { note: "Empty" }),
        (error: Error) => ({ note: error.message }),
      )
      .then((next) => isCurrent && setResult(next));
    return () => {
      isCurrent = false;
    };
  }, [outputPath, file, state]);
  const segments = useMemo(() => parseAnsi(result.text ?? ""), [result]);
  return (
    <figure aria-label={file}>
      <figcaption>{file}</figcaption>
      <CodeBlock>
        {result.note && <span class="hint">{result.note}</span>}
        <div>
          <StyledText segments={segments} />
        </div>
      </CodeBlock>
    </figure>
  );
}
