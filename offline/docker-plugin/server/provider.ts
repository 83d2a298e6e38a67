import { untilAborted } from "@drover/lib/poll";
import { type ConnectTimeout, DockerHost } from "../../../operations/docker/docker-host";
import { HostUnreachable } from "../../../operations/docker/unreachable";
import type { EngineLog, Severity } from "../../../operations/plugin-server";
import { container } from "../resources/container";
import { image } from "../resources/image";
import { network } from "../resources/network";
import { type Operation, previewOutputs, type ResourceType, type State } from "../resources/resource";
import { volume } from "../resources/volume";
import { type AutoNaming, autoName } from "../schema/auto-name";
import { applyDefaults, check, type Failure, suggest } from "../schema/check";
import { diff, type PropertyChange, same } from "../schema/diff";
import { type Label, withoutPluginLabels } from "../schema/labels";
import type { Properties } from "../schema/types";
import { parseConfig } from "./provider-config";
import type { Value } from "./values";
import { hasUnknown, UNKNOWN, type Values } from "./values";

const TYPES = new Map<string, ResourceType>(
  Object.entries({
    "docker:index/container:Container": container,
    "docker:index/image:Image": image,
    "docker:index/network:Network": network,
    "docker:index/volume:Volume": volume,
  }) as [string, ResourceType][],
);

/** Looks up a token such as `docker:index/container:Container`. @throws Error for an unsupported type */
export function resourceType(token: string): ResourceType {
  const type = TYPES.get(token);
  if (type !== undefined) return type;
  const known = [...TYPES.keys()];
  throw new Error(
    `resource type ${token} is not supported by Drover's fallback Docker plugin, which has ${known.join(", ")}${suggest(token, known)}`,
  );
}

/** The default when the program sets no `customTimeouts`. */
const OPERATION_TIMEOUT_SECONDS = 20 * 60;

/** A read makes only a few requests, so an engine that takes longer is hung. */
const READ_TIMEOUT_SECONDS = 60;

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

/** The provider's operations on plain values. {@link ./rpc} exposes them over gRPC. */
export class Provider {
  private host: DockerHost | undefined;
  private readonly cancelled = new AbortController();

  constructor(private readonly log: EngineLog) {}

  /** Does not connect, because the engine's machine may not exist yet. */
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
    // With `ignoreChanges`, the engine copies in parts of the old inputs, including `__defaults`.
    const news = withoutDefaults(program);
    const failures = check(news, type.inputs);
    if (failures.length > 0) return { inputs: news, failures };
    const { values, defaulted } = applyDefaults(news, type.inputs);
    if (type.autoNamed && values.name === undefined) {
      const name = generatedName(olds) ?? autoName(subject.name, seed, naming);
      if (name === undefined)
        return {
          inputs: values,
          failures: [{ property: "name", reason: "is required when auto-naming is disabled" }],
        };
      values.name = name;
      defaulted.push("name");
    }
    const violations = hasUnknown(values) ? [] : (type.check?.(values) ?? []);
    if (violations.length > 0) return { inputs: values, failures: violations };
    const inputs = (await type.complete?.(values)) ?? values;
    if (Array.isArray(inputs)) return { inputs: values, failures: inputs };
    return { inputs: { ...inputs, [DEFAULTED]: defaulted }, failures: [] };
  }

  /**
   * Compares with the state, whichever plugin wrote it; see {@link diff}.
   * @param ignored the program's `ignoreChanges`. Pulumi passes their old inputs, which may differ from what was read back.
   */
  diff(subject: Subject, state: Values, news: Values, ignored: readonly string[] = []): Difference {
    const type = resourceType(subject.type);
    const all = diff(knownState(state), news, { ...type.inputs, ...type.derived }, type.computed);
    const changes = all.filter(({ name }) => !ignored.includes(name));
    // The old and new resource cannot share an explicit name.
    const nameGiven = type.autoNamed && generatedName(news) === undefined;
    return {
      changes,
      deleteBeforeReplace:
        changes.some(({ replace }) => replace) && (type.alwaysDeleteBeforeReplace === true || nameGiven),
    };
  }

  async create(subject: Subject, inputs: Values, preview: boolean, timeoutSeconds: number): Promise<State> {
    const type = resourceType(subject.type);
    const wanted = withoutMetadata(inputs);
    if (preview) return { id: "", outputs: previewOutputs(wanted, type.computed) };
    return this.operate(subject, "long", timeoutSeconds, (operation) => type.create(operation, wanted));
  }

  /** Returns undefined when the resource no longer exists or its machine is unreachable. */
  async read(
    subject: Subject,
    id: string,
    inputs: Values,
    state: Values,
  ): Promise<(State & { inputs: Values }) | undefined> {
    const type = resourceType(subject.type);
    try {
      const found = await this.operate(subject, "short", READ_TIMEOUT_SECONDS, (operation) =>
        type.read(operation, id, knownState(state)),
      );
      return found && { ...found, inputs: inputsAsRead(inputs, found.outputs, type.inputs) };
    } catch (error) {
      if (!isMachineUnreachable(error)) throw error;
      this.log.write(
        "warning",
        `${error.message}. The resource is treated as deleted, and will be recreated`,
        subject.urn,
      );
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
    const [known, wanted] = [knownState(state), withoutMetadata(news)];
    if (preview || type.update === undefined) return { ...computedOf(type, known), ...wanted };
    const update = type.update.bind(type);
    return this.operate(subject, "long", timeoutSeconds, (operation) => update(operation, id, known, wanted));
  }

  async delete(subject: Subject, id: string, state: Values, timeoutSeconds: number): Promise<void> {
    const type = resourceType(subject.type);
    const remove = type.delete?.bind(type);
    if (remove === undefined) return;
    try {
      await this.operate(subject, "short", timeoutSeconds, (operation) => remove(operation, id, state));
    } catch (error) {
      if (!isMachineUnreachable(error)) throw error;
      this.log.write("warning", `${error.message}. Nothing was removed on that machine`, subject.urn);
    }
  }

  /** Runs `work` against the engine, with the operation's timeout and cancellation. */
  private async operate<T>(
    subject: Subject,
    connectTimeout: ConnectTimeout,
    timeoutSeconds: number,
    work: (operation: Operation) => Promise<T>,
  ): Promise<T> {
    const { host } = this;
    if (host === undefined) throw new Error("the provider was not configured before it was used");
    const seconds = timeoutSeconds > 0 ? timeoutSeconds : OPERATION_TIMEOUT_SECONDS;
    const timeout = new AbortController();
    const timer = setTimeout(
      () => timeout.abort(new Error(`not finished after ${seconds} s (\`customTimeouts\` sets the timeout)`)),
      seconds * 1000,
    );
    const signal = AbortSignal.any([this.cancelled.signal, timeout.signal]);
    const log = (severity: Severity, message: string) => this.log.write(severity, message, subject.urn);
    try {
      return await untilAborted(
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

function isMachineUnreachable(error: unknown): error is HostUnreachable {
  return error instanceof HostUnreachable && error.remote;
}

/** The name in `inputs`, if the plugin generated it. */
function generatedName(inputs: Values): string | undefined {
  const defaulted = inputs[DEFAULTED];
  const isGenerated = Array.isArray(defaulted) && defaulted.includes("name");
  return isGenerated && typeof inputs.name === "string" ? inputs.name : undefined;
}

function computedOf(type: ResourceType, outputs: Values): Values {
  return Object.fromEntries(type.computed.map((name) => [name, outputs[name] ?? UNKNOWN]));
}

/** Lists the inputs that the plugin filled in, so that a generated name is reused in the next run. */
const DEFAULTED = "__defaults";

/** Removes `__defaults` at every depth: the official plugin writes it into nested objects and maps too. */
function withoutDefaults(values: Values): Values {
  const strip = (value: Value): Value =>
    Array.isArray(value) ? value.map(strip) : typeof value === "object" ? withoutDefaults(value) : value;
  const kept = Object.entries(values).filter(([name]) => name !== DEFAULTED);
  return Object.fromEntries(kept.map(([name, value]) => [name, strip(value)]));
}

/** Removes both plugins' metadata: `__defaults`, and the official plugin's schema version. */
function withoutMetadata(values: Values): Values {
  return Object.fromEntries(Object.entries(withoutDefaults(values)).filter(([name]) => !name.startsWith("__")));
}

/** A state from either plugin, without plugin-specific metadata and labels. */
function knownState(state: Values): Values {
  const { labels, ...rest } = withoutMetadata(state);
  return labels === undefined ? rest : { ...rest, labels: withoutPluginLabels(labels as Label[]) };
}

/** The inputs after a refresh: the old ones, updated where the actual values differ. An import gets all actual values. */
function inputsAsRead(inputs: Values, outputs: Values, table: Properties): Values {
  const names = Object.keys(Object.keys(inputs).length === 0 ? table : inputs);
  const given = withoutDefaults(inputs);
  const current: Values = {};
  for (const name of names) {
    const type = table[name]?.type;
    const value = type === undefined || same(given[name], outputs[name], type) ? inputs[name] : outputs[name];
    if (value !== undefined) current[name] = value;
  }
  return current;
}
