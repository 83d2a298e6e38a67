import { credentials } from "@grpc/grpc-js";
import { EngineClient } from "@pulumi/pulumi/proto/engine_grpc_pb";
import { LogRequest, LogSeverity } from "@pulumi/pulumi/proto/engine_pb";

/** Reports what a resource is waiting for. A "warning" stays in the output after the update. */
export type Progress = (text: string, warning?: "warning") => void;

/**
 * Logs a resource's progress to the Pulumi engine, skipping consecutive duplicates.
 * @param engine the engine address that Pulumi passes to the provider
 */
export function progressTo(engine: string, urn: string): Progress {
  const client = new EngineClient(engine, credentials.createInsecure());
  let previous = "";
  return (text, warning) => {
    if (text === previous) return;
    previous = text;
    const request = new LogRequest();
    request.setSeverity(warning ? LogSeverity.WARNING : LogSeverity.INFO);
    request.setUrn(urn);
    request.setMessage(text);
    request.setEphemeral(!warning);
    // Ignore errors: a lost status line is harmless, and this process exits with the engine.
    client.log(request, () => {});
  };
}
