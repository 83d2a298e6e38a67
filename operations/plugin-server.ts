import {
  credentials,
  type handleUnaryCall,
  Metadata,
  Server,
  ServerCredentials,
  type StatusObject,
  status,
  type UntypedServiceImplementation,
} from "@grpc/grpc-js";
import { EngineClient } from "@pulumi/pulumi/proto/engine_grpc_pb";
import { LogRequest, LogSeverity } from "@pulumi/pulumi/proto/engine_pb";
import { PluginInfo } from "@pulumi/pulumi/proto/plugin_pb";
import { ResourceProviderService } from "@pulumi/pulumi/proto/provider_grpc_pb";
import { ErrorResourceInitFailed, GetSchemaResponse } from "@pulumi/pulumi/proto/provider_pb";
import { Status } from "@pulumi/pulumi/proto/status_pb";
import { Any } from "google-protobuf/google/protobuf/any_pb";
import type { Struct } from "google-protobuf/google/protobuf/struct_pb";

// The gRPC side of Drover's two Pulumi plugins. `@pulumi/pulumi/provider` cannot serve them: it passes on neither a
// provider's configuration, nor previews, timeouts, cancellation or detailed diffs.

/** The largest message that Pulumi's engine sends, in bytes. */
const maxMessageBytes = 400 * 1024 * 1024;

/** Adapts a function to a gRPC method. An error that it throws may have a `grpcStatus` with more than its message. */
export function unary<Request, Response>(
  handle: (request: Request) => Response | Promise<Response>,
): handleUnaryCall<Request, Response> {
  return async (call, callback) => {
    try {
      callback(null, await handle(call.request));
    } catch (error) {
      const { message = String(error), grpcStatus } = error as Error & { grpcStatus?: Partial<StatusObject> };
      callback({ code: status.UNKNOWN, details: message, ...grpcStatus });
    }
  };
}

/** Adds a resource's state to its error. Pulumi then keeps the resource, and updates it next time even without a change. */
export function withPartialState(error: Error, id: string, properties: Struct): Error {
  const failed = new ErrorResourceInitFailed().setId(id).setReasonsList([error.message]).setProperties(properties);
  const details = new Any();
  details.pack(failed.serializeBinary(), "pulumirpc.ErrorResourceInitFailed");
  const rpcStatus = new Status().setCode(status.UNKNOWN).setMessage(error.message).setDetailsList([details]);
  const metadata = new Metadata();
  metadata.add("grpc-status-details-bin", Buffer.from(rpcStatus.serializeBinary()));
  return Object.assign(error, { grpcStatus: { metadata } });
}

/** Serves the methods of Pulumi's `ResourceProvider` service on a free port of 127.0.0.1. */
export function servePlugin(
  name: string,
  version: string,
  methods: UntypedServiceImplementation,
): Promise<{ server: Server; port: number }> {
  const server = new Server({ "grpc.max_receive_message_length": maxMessageBytes });
  server.addService(ResourceProviderService, {
    getPluginInfo: unary(() => new PluginInfo().setVersion(version)),
    getSchema: unary(() => new GetSchemaResponse().setSchema(JSON.stringify({ name, version }))),
    ...methods,
  });
  return new Promise((resolve, reject) => {
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, port) =>
      error ? reject(new Error(`cannot listen on 127.0.0.1: ${error.message}`)) : resolve({ server, port }),
    );
  });
}

/** A `status` is shown only while the operation runs. */
export type Severity = "info" | "warning" | "status";

/** Logs through Pulumi's engine, because a plugin's stdout is reserved for its port. */
export class EngineLog {
  private client: EngineClient | undefined;

  constructor(address: string | undefined) {
    this.attach(address);
  }

  attach(address: string | undefined): void {
    this.client = address ? new EngineClient(address, credentials.createInsecure()) : undefined;
  }

  /** Logs a message for the resource `urn`. Errors are ignored, because a lost line is harmless. */
  write(severity: Severity, message: string, urn: string): void {
    const request = new LogRequest().setSeverity(severity === "warning" ? LogSeverity.WARNING : LogSeverity.INFO);
    this.client?.log(
      request
        .setEphemeral(severity === "status")
        .setMessage(message)
        .setUrn(urn),
      () => {},
    );
  }
}
