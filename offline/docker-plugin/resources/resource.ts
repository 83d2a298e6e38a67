import type { Connection } from "../../../operations/docker/docker-host";
import type { Severity } from "../../../operations/plugin-server";
import type { Failure } from "../schema/check";
import type { Properties } from "../schema/types";
import { UNKNOWN, type Values } from "../server/values";

/** What an operation on one resource may use. */
export interface Operation {
  urn: string;
  connection: Connection;
  /** The engine's address, for messages. */
  host: string;
  /** Aborted when the run is cancelled or the operation times out. */
  signal: AbortSignal;
  /** Logs a message for this resource. */
  log(severity: Severity, message: string): void;
}

/** A resource in Pulumi's state. `outputs` are its inputs as the engine reports them, plus computed values. */
export interface State {
  id: string;
  outputs: Values;
}

/** One resource type. Its methods receive validated inputs. */
export interface ResourceType<Inputs extends object = object> {
  inputs: Properties;
  /** Inputs that the plugin adds, such as a digest of the build context. */
  derived?: Properties;
  /** Whether `name` is generated when it is omitted. */
  autoNamed: boolean;
  /** Deletes the old resource before creating its replacement, even when their names differ. */
  alwaysDeleteBeforeReplace?: boolean;
  /** Properties that the engine chooses by default. They are unknown in previews, and omitting one is not a change. */
  computed: readonly string[];
  /** Validation beyond the input table. Called only when all inputs are known. */
  check?(inputs: Inputs): Failure[];
  /** Adds the `derived` inputs, or returns the failures that prevent it. */
  complete?(inputs: Values): Promise<Values | Failure[]>;
  create(operation: Operation, inputs: Inputs): Promise<State>;
  /** Returns undefined when the resource no longer exists. `known` are the outputs in the state, and empty for an import. */
  read(operation: Operation, id: string, known: Partial<Inputs>): Promise<State | undefined>;
  /** Required if any input can change in place. Returns the outputs. */
  update?(operation: Operation, id: string, known: Partial<Inputs>, news: Inputs): Promise<Values>;
  /** Succeeds when the resource is already deleted. Without it, deleting needs no engine. */
  delete?(operation: Operation, id: string, known: Partial<Inputs>): Promise<void>;
}

/** The resource was created but is not ready. Pulumi keeps it in the state, and retries with an update. */
export class ResourceInitError extends Error {
  constructor(
    message: string,
    readonly state: State,
  ) {
    super(message);
  }
}

/** A preview's outputs: the inputs, and an unknown for each unset computed property. */
export function previewOutputs(inputs: Values, computed: readonly string[]): Values {
  return { ...Object.fromEntries(computed.map((name) => [name, UNKNOWN])), ...inputs };
}
