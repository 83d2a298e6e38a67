import { credentials } from "@grpc/grpc-js";
import { EngineClient } from "@pulumi/pulumi/proto/engine_grpc_pb";
import { LogRequest, LogSeverity } from "@pulumi/pulumi/proto/engine_pb";

/** A `status` is shown only while the operation runs. */
export type Severity = "info" | "warning" | "status";

/** Logs through Pulumi's engine, because stdout is reserved for the port. */
export class EngineLog {
  private client: EngineClient | undefined;

  constructor(address: string | undefined) {
    this.attach(address);
  }

  attach(address: string | undefined): void {
    this.client = address ? new EngineClient(address, credentials.createInsecure()) : undefined;
  }

  /** Logs a message for the resource `urn`. Errors are ignored. */
  write(severity: Severity, message: string, urn: string): void {
    const request = new LogRequest();
    request.setSeverity(severity === "warning" ? LogSeverity.WARNING : LogSeverity.INFO);
    request.setEphemeral(severity === "status");
    request.setMessage(message);
    request.setUrn(urn);
    this.client?.log(request, () => {});
  }
}
