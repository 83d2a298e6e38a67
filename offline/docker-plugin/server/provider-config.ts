import { parseAddress } from "../../../operations/docker/address";
import { check, type Failure } from "../schema/check";
import { boolean, list, optional, string, unsupported, type ValuesOf } from "../schema/types";
import { UNKNOWN, type Value, type Values } from "./values";

const TLS = "it connects to a unix socket or over ssh:// only; set `host` to unix://<path> or ssh://<user>@<address>";

/** The provider's inputs, which locate the engine. */
export const providerInputs = {
  caMaterial: unsupported(TLS),
  certMaterial: unsupported(TLS),
  certPath: unsupported(TLS),
  context: unsupported("set `host` to the context's endpoint instead"),
  disableDockerDaemonCheck: optional(boolean, { change: "update" }),
  host: optional(string, { change: "update" }),
  keyMaterial: unsupported(TLS),
  registryAuth: unsupported(
    "it pulls without credentials; run `docker login` and pull on the host, or build the image there",
  ),
  sshOpts: optional(list(string), { change: "update" }),
};

export type ProviderInputs = ValuesOf<typeof providerInputs>;

/** Keys that Pulumi adds to a provider's inputs. */
const ENGINE_KEYS = new Set(["version", "pluginDownloadURL", "__internal"]);

/** Validates a provider's inputs, and the environment variables that apply when `host` is unset. */
export function checkConfig(config: Values, env: NodeJS.ProcessEnv = process.env): Failure[] {
  const inputs = configInputs(config);
  const failures = check(inputs, providerInputs);
  if (failures.length > 0) return failures;
  const { host } = inputs;
  if (host === undefined && !["", "default", undefined].includes(env.DOCKER_CONTEXT)) {
    return [
      { property: "host", reason: "DOCKER_CONTEXT is set, and contexts are not supported: unset it and set `host`" },
    ];
  }
  if (host !== undefined && typeof host !== "string") return [];
  try {
    parseAddress(host, env);
    return [];
  } catch (error) {
    return [{ property: "host", reason: (error as Error).message }];
  }
}

/** Parses inputs that have passed {@link checkConfig}. */
export function parseConfig(config: Values): ProviderInputs {
  return configInputs(config) as ProviderInputs;
}

/** Pulumi sends non-string values as JSON. An empty string means unset. */
function configInputs(config: Values): Values {
  const inputs: Values = {};
  for (const [name, value] of Object.entries(config)) {
    if (ENGINE_KEYS.has(name) || value === "") continue;
    const isText = providerInputs[name as keyof typeof providerInputs]?.type.kind === "string";
    inputs[name] = typeof value === "string" && value !== (UNKNOWN as Value) && !isText ? parseJson(value) : value;
  }
  return inputs;
}

function parseJson(text: string): Value {
  try {
    return JSON.parse(text) as Value;
  } catch {
    return text;
  }
}
