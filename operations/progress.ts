import type { EngineLog } from "./plugin-server";

/** Reports what a resource is waiting for. A "warning" stays in the output after the update. */
export type Progress = (text: string, warning?: "warning") => void;

/** Logs a resource's progress to the Pulumi engine, skipping consecutive duplicates. */
export function progressTo(log: EngineLog, urn: string): Progress {
  let previous = "";
  return (text, warning) => {
    if (text !== previous) log.write(warning ?? "status", text, urn);
    previous = text;
  };
}
