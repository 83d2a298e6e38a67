import { type ConnectTimeout, DockerHost } from "../../../operations/docker/docker-host";
import { HostUnreachable } from "../../../operations/docker/unreachable";
import { resourceType } from "../resources/registry";
import { type Operation, previewOutputs, type ResourceType, type State } from "../resources/resource";
import { type AutoNaming, autoName } from "../schema/auto-name";
import { applyDefaults, check, type Failure } from "../schema/check";
import { diff, type PropertyChange } from "../schema/diff";
import type { EngineLog, Severity } from "./engine-log";
import { parseConfig } from "./provider-config";
import { DEFAULTED, inputsAsRead, knownState, withoutDefaults, withoutMarks } from "./state";
import { hasUnknown, UNKNOWN, type Values } from "./values";

/** How long an operation may take where the program sets no `customTimeouts`, in seconds. */
const OPERATION_LIMIT_SECONDS = 20 * 60;

/** A read asks a few questions; an engine that does not answer them hangs. */
const READ_LIMIT_SECONDS = 60;

/** The resource that an operation is for. */
export interface Subject {
  urn: string;
  type: string;
  name: string;
}

export interface Difference {
  changes: PropertyChange[];
  deleteBeforeReplace: boolean;
}

/** What the plugin does, in plain values; {@link ./rpc} puts it on the wire. */
export class Provider {
  private host: DockerHost | undefined;
  private readonly cancelled = new AbortController();

  constructor(private readonly log: EngineLog) {}

  /** Never fails because the engine cannot be reached: the machine it is on may not be made yet. */
  configure(config: Values): void {
    const { host, sshOpts } = parseConfig(config);
    this.host = new DockerHost(host, sshOpts);
  }

  cancel(): void {
    this.cancelled.abort(new Error("cancelled"));
  }

  close(): void {
    this.host?.close();
  }

  /** Checks the program's inputs and completes them with defaults and a name. */
  async check(
    subject: Subject,
    olds: Values,
    program: Values,
    seed: Uint8Array,
    naming?: AutoNaming,
  ): Promise<{ inputs: Values; failures: Failure[] }> {
    const type = resourceType(subject.type);
    // With `ignoreChanges`, the engine copies parts of the old inputs in, marks included.
    const news = withoutDefaults(program);
    const failures = check(news, type.inputs);
    if (failures.length > 0) return { inputs: news, failures };
    const { values, defaulted } = applyDefaults(news, type.inputs);
    if (type.autoNamed && values.name === undefined) {
      const name = keptName(olds) ?? autoName(subject.name, seed, naming);
      if (name === undefined)
        return {
          inputs: values,
          failures: [{ property: "name", reason: "must be given: automatic names are switched off" }],
        };
      values.name = name;
      defaulted.push("name");
    }
    const broken = hasUnknown(values) ? [] : (type.check?.(values) ?? []);
    if (broken.length > 0) return { inputs: values, failures: broken };
    const inputs = (await type.complete?.(values)) ?? values;
    if (Array.isArray(inputs)) return { inputs: values, failures: inputs };
    return { inputs: { ...inputs, [DEFAULTED]: defaulted }, failures: [] };
  }

  /** Compares with the state, whichever plugin wrote it; see {@link diff}. */
  diff(subject: Subject, state: Values, news: Values): Difference {
    const type = resourceType(subject.type);
    const changes = diff(knownState(state), news, { ...type.inputs, ...type.derived }, type.computed);
    // Old and new cannot exist together under one given name.
    const nameGiven = type.autoNamed && keptName(news) === undefined;
    return {
      changes,
      deleteBeforeReplace: changes.some(({ replace }) => replace) && (type.neverTwice === true || nameGiven),
    };
  }

  async create(subject: Subject, inputs: Values, preview: boolean, timeoutSeconds: number): Promise<State> {
    const type = resourceType(subject.type);
    const wanted = withoutMarks(inputs);
    if (preview) return { id: "", outputs: previewOutputs(wanted, type.computed) };
    return this.operate(subject, "long", timeoutSeconds, (operation) => type.create(operation, wanted));
  }

  /** Undefined when the resource is gone, which it is as well when its whole machine cannot be reached any more. */
  async read(
    subject: Subject,
    id: string,
    inputs: Values,
    state: Values,
  ): Promise<(State & { inputs: Values }) | undefined> {
    const type = resourceType(subject.type);
    try {
      const found = await this.operate(subject, "short", READ_LIMIT_SECONDS, (operation) =>
        type.read(operation, id, knownState(state)),
      );
      return found && { ...found, inputs: inputsAsRead(inputs, found.outputs, type.inputs) };
    } catch (error) {
      if (!isMachineGone(error)) throw error;
      this.log.write("warning", `${error.message}. It counts as gone, and will be made again`, subject.urn);
      return undefined;
    }
  }

  async update(
    subject: Subject,
    id: string,
    state: Values,
    news: Values,
    preview: boolean,
    timeoutSeconds: number,
  ): Promise<Values> {
    const type = resourceType(subject.type);
    const [known, wanted] = [knownState(state), withoutMarks(news)];
    if (preview || type.update === undefined) return { ...computedOf(type, known), ...wanted };
    const update = type.update.bind(type);
    return this.operate(subject, "long", timeoutSeconds, (operation) => update(operation, id, known, wanted));
  }

  async delete(subject: Subject, id: string, state: Values, timeoutSeconds: number): Promise<void> {
    const type = resourceType(subject.type);
    try {
      await this.operate(subject, "short", timeoutSeconds, (operation) => type.delete(operation, id, state));
    } catch (error) {
      if (!isMachineGone(error)) throw error;
      this.log.write("warning", `${error.message}. Nothing was removed there`, subject.urn);
    }
  }

  /** Runs `work` against the engine, within the limits of the operation. */
  private async operate<T>(
    subject: Subject,
    connectTimeout: ConnectTimeout,
    timeoutSeconds: number,
    work: (operation: Operation) => Promise<T>,
  ): Promise<T> {
    const { host } = this;
    if (host === undefined) throw new Error("the provider was not configured before it was used");
    const limit = timeoutSeconds > 0 ? timeoutSeconds : OPERATION_LIMIT_SECONDS;
    const timeout = new AbortController();
    const timer = setTimeout(
      () => timeout.abort(new Error(`not finished after ${limit} s (\`customTimeouts\` sets the limit)`)),
      limit * 1000,
    );
    const signal = AbortSignal.any([this.cancelled.signal, timeout.signal]);
    const log = (severity: Severity, message: string) => this.log.write(severity, message, subject.urn);
    try {
      return await raceAbort(
        host.use(connectTimeout, signal, (connection) =>
          work({ urn: subject.urn, connection, host: host.name, signal, log }),
        ),
        signal,
      );
    } finally {
      clearTimeout(timer);
    }
  }
}

/** The reason of the signal is thrown as it is, whatever wait it interrupted. */
async function raceAbort<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  let abort = () => {};
  const aborted = new Promise<never>((_, reject) => {
    abort = () => reject(signal.reason);
    signal.addEventListener("abort", abort, { once: true });
  });
  try {
    return await Promise.race([work, aborted]);
  } finally {
    signal.removeEventListener("abort", abort);
  }
}

function isMachineGone(error: unknown): error is HostUnreachable {
  return error instanceof HostUnreachable && error.remote;
}

/** The name in `inputs` when the plugin made it up. */
function keptName(inputs: Values): string | undefined {
  const defaulted = inputs[DEFAULTED];
  const madeUp = Array.isArray(defaulted) && defaulted.includes("name");
  return madeUp && typeof inputs.name === "string" ? inputs.name : undefined;
}

function computedOf(type: ResourceType, outputs: Values): Values {
  return Object.fromEntries(type.computed.map((name) => [name, outputs[name] ?? UNKNOWN]));
}
