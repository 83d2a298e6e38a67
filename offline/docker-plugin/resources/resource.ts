import type { Connection } from "../../../operations/docker/docker-host";
import type { Failure } from "../schema/check";
import type { Properties } from "../schema/types";
import type { Severity } from "../server/engine-log";
import { UNKNOWN, type Values } from "../server/values";

/** What an operation on one resource may use. */
export interface Operation {
  urn: string;
  connection: Connection;
  /** The engine's address, for messages. */
  host: string;
  /** Aborted when the run is cancelled or the operation's time is over. */
  signal: AbortSignal;
  /** Shows a message to the user beside the resource. */
  log(severity: Severity, message: string): void;
}

/** A resource as Pulumi's state has it: `outputs` are its inputs as the engine tells them, and what else is known of it. */
export interface State {
  id: string;
  outputs: Values;
}

/** One resource type. Inputs have been checked against the table when they arrive here. */
export interface ResourceType<Inputs extends object = object> {
  inputs: Properties;
  /** Inputs that no program gives, such as a digest of the files that other inputs name. */
  derived?: Properties;
  /** `name` is made up when it is not given. */
  autoNamed: boolean;
  /** A replacement is made only after the old one was deleted, even under another name. */
  neverTwice?: boolean;
  /** What the engine decides unless it is given: unknown until the resource is made, and no change when it is left out. */
  computed: readonly string[];
  /** What is wrong with inputs that the table finds right. Called only when all of them are known. */
  check?(inputs: Inputs): Failure[];
  /** Adds to the inputs the `derived` ones, which are compared with the next run's; or says what is wrong with what they are derived from. */
  complete?(inputs: Values): Promise<Values | Failure[]>;
  create(operation: Operation, inputs: Inputs): Promise<State>;
  /** Undefined when the resource is gone. `known` are the outputs in Pulumi's state; there are none yet when it is imported. */
  read(operation: Operation, id: string, known: Partial<Inputs>): Promise<State | undefined>;
  /** Present when the table has inputs whose change is an update. Returns the outputs. */
  update?(operation: Operation, id: string, known: Partial<Inputs>, news: Inputs): Promise<Values>;
  /** No error when the resource is gone already. */
  delete(operation: Operation, id: string, known: Partial<Inputs>): Promise<void>;
}

/** The resource was made, but is not in the state that was asked for; the engine keeps it and tries again by an update. */
export class NotReady extends Error {
  constructor(
    message: string,
    readonly state: State,
  ) {
    super(message);
  }
}

/** Outputs of a preview: the inputs, and every computed property unknown that is not given. */
export function previewOutputs(inputs: Values, computed: readonly string[]): Values {
  return { ...Object.fromEntries(computed.map((name) => [name, UNKNOWN])), ...inputs };
}
