import { useEffect, useState } from "preact/hooks";
import type { EditorKind, ReadResult } from "../../definition";
import { call } from "../api";

/** Validation waits for a pause in typing. */
const debounceMs = 250;

const valid: ReadResult = { errors: [], warnings: [] };

export interface Validation extends ReadResult {
  /** Validates the current text now. @throws Error if it is invalid */
  read(): Promise<object>;
}

/** Validates a definition on the server while the user types. */
export function useValidation(kind: EditorKind, text: string): Validation {
  const [result, setResult] = useState(valid);
  const request = () => call<ReadResult>("POST", "read-definition", { kind, text });
  useEffect(() => {
    let isCurrent = true;
    const timer = setTimeout(async () => {
      // Submitting reports an unreachable server.
      const next = await request().catch(() => valid);
      if (isCurrent) setResult(next);
    }, debounceMs);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [kind, text]);
  const read = async () => {
    const next = await request();
    setResult(next);
    if (!next.definition) throw new Error("The definition has errors. Nothing was changed.");
    return next.definition;
  };
  return { ...result, read };
}
