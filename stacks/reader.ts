import { existsSync, readFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { readyTimeout } from "@drover/lib/ready-timeout";
import { isSealingKey, keysIn } from "@drover/lib/sealed-secret";
import { type ClusterSettings, configOf, type StackConfig } from "./cluster-resources";
import { ConfigurationError, located, type Source } from "./configuration-error";
import { decoded, type Environment, environmentOf, settingsOf } from "./environment";
import { readStackFile, type StackFile } from "./file/read";
import { schemaAt } from "./schema";
import { isSecretSetting } from "./secret-settings";

// Settings have three sources. The command reads the environment file, the program gets Pulumi's configuration, and the
// provider and the policy pack get the arguments that the program has recorded.

type Warn = (warning: string) => void;

/**
 * Reads an environment file for a command. Credentials stay encrypted, and other secrets are decrypted.
 * @param known values by their ciphertext
 * @throws ConfigurationError
 */
export function readEnvironmentFile(
  stack: string,
  yaml: string,
  decrypt: (stack: string, yaml: string, ciphertext: string) => string,
  known?: ReadonlyMap<string, string>,
): StackFile {
  const problems: string[] = [];
  const source = readStackFile(stack, yaml, undefined, (path, ciphertext) => {
    try {
      return known?.get(ciphertext) ?? (isSecretSetting(path) ? ciphertext : decrypt(stack, yaml, ciphertext));
    } catch (error) {
      // Where any text will do, a user without the passphrase can go on.
      if (!schemaAt(path)?.safeParse(ciphertext).success) {
        problems.push(`drover:${path.join(".")} is encrypted: ${(error as Error).message}`);
      }
      return ciphertext;
    }
  });
  if (problems.length === 0) return source;
  throw new ConfigurationError(
    stack,
    problems.map((problem) => located(problem, source)),
  );
}

/**
 * The environment that a file describes.
 * @param settings the program's arguments, which may override the file
 * @throws ConfigurationError
 */
export function environmentOfFile(
  stack: string,
  source: StackFile,
  warn: Warn,
  settings?: ClusterSettings,
): Environment {
  if (!settings?.overridden.length) return environmentOf(stack, source.config, { source, warn });
  const permitted = permittedByStack(stack, source.config, stack);
  return environmentOfSettings({ ...settings, config: withOverrides(source.config, settings) }, permitted, source);
}

/** A stack's configuration with the arguments that its program overrode at the last update. */
export function withOverrides(config: StackConfig, settings: ClusterSettings | undefined): StackConfig {
  const isOverridden = ([key]: [string, string]) => settings?.overridden.includes(key) ?? false;
  const kept = Object.entries(config).filter((entry) => !isOverridden(entry));
  return Object.fromEntries([...kept, ...Object.entries(settings?.config ?? {}).filter(isOverridden)]);
}

/**
 * Validates the configuration of a running program, and returns it as arguments. The file is checked too, because Pulumi
 * drops what it does not understand and the program would take the defaults instead.
 * @param file undefined if the configuration comes from no file
 * @throws ConfigurationError
 */
export function argsOfConfig(
  stack: string,
  config: StackConfig,
  file: string | undefined,
  warn: Warn,
): Record<string, unknown> {
  if (file === undefined) {
    environmentOf(stack, config);
  } else if (existsSync(file)) {
    const source = readStackFile(stack, readFileSync(file, "utf8"), file);
    compare(stack, source, config, warn);
    for (const warning of unencryptedLogins(environmentOf(stack, config, { source, warn }), source)) warn(warning);
  } else {
    const problem = "the file does not exist; restore it from version control, or create one with `drover init`";
    throw new ConfigurationError(stack, [problem], file);
  }
  return settingsOf(config);
}

/** Whether Pulumi has passed a value of the file on. Pulumi ESC and Pulumi.yaml may add keys to a map. */
function isPassedOn(inFile: unknown, given: unknown): boolean {
  const isMap = (value: unknown): value is Record<string, unknown> =>
    typeof value === "object" && value !== null && !Array.isArray(value);
  if (!isMap(inFile) || !isMap(given)) return isDeepStrictEqual(inFile, given);
  return Object.entries(inFile).every(([key, value]) => isPassedOn(value, given[key]));
}

/** @throws ConfigurationError when the settings that Pulumi has passed are not those of the file */
function compare(stack: string, source: StackFile, config: StackConfig, warn: Warn): void {
  const problems: string[] = [];
  for (const key of new Set([...Object.keys(source.config), ...Object.keys(config)])) {
    if (!key.startsWith("drover:")) continue;
    const [inFile, given] = [source.config[key], config[key]].map((text) => text && decoded(text));
    if (isDeepStrictEqual(inFile, given) || (source.secretKeys.has(key) && given !== undefined)) continue;
    if (inFile === undefined || isPassedOn(inFile, given)) {
      warn(`${key} has settings from outside ${source.file}, which drover commands do not see`);
    } else {
      const problem = `${key}: Pulumi has read another value; if the file was edited just now, run the command again, otherwise put the settings in this file and leave out --config-file`;
      problems.push(located(problem, source));
    }
  }
  if (problems.length > 0) throw new ConfigurationError(stack, problems, source.file);
}

/** Pulumi copies every setting into the state, and encrypts only those that are secrets in the file. */
function unencryptedLogins({ name: stack, registryLogins }: Environment, { file, config }: StackFile): string[] {
  const inFile = Object(decoded(config["drover:registryLogins"] ?? "{}"));
  return Object.entries(registryLogins)
    .filter(([name, { password }]) => String(inFile[name]?.password) === password)
    .map(([name]) => `drover:registryLogins.${name}.password`)
    .map(
      (key) =>
        `${key} is in clear text in ${file} and in the state. Run: drover config set --secret ${key} -e ${stack}`,
    );
}

/** Leaves out the stack's permission to delete data, which counts for one update, and the kept sealing keys, which describe no resource. */
function recordable(args: Record<string, unknown>, permitted: readonly string[]): StackConfig {
  const { deleteData = [], ...policy } = (args.policy ?? {}) as { deleteData?: string[] };
  const remaining = [deleteData].flat().filter((name) => !permitted.includes(name));
  return configOf({ ...args, sealingKeys: undefined, policy: { ...policy, deleteData: remaining } });
}

/** The settings that record a cluster's validated arguments. */
export function recordedArgs(
  args: Record<string, unknown>,
  stackConfig: StackConfig,
  permitted: readonly string[],
): Pick<ClusterSettings, "config" | "overridden"> {
  const config = recordable(args, permitted);
  const ofStack = recordable(settingsOf(stackConfig), permitted);
  return {
    config,
    overridden: Object.keys({ ...ofStack, ...config })
      .filter((key) => config[key] !== ofStack[key])
      .sort(),
  };
}

/**
 * The environment that a cluster's settings describe.
 * @param deleteData more data that this update may delete
 * @throws ConfigurationError
 */
export function environmentOfSettings(
  settings: ClusterSettings,
  deleteData: readonly string[] = [],
  source?: Source,
): Environment {
  const environment = environmentOf(settings.environment, settings.config, { source });
  const { policy } = environment;
  return { ...environment, policy: { ...policy, deleteData: [...policy.deleteData, ...deleteData] } };
}

/** The stack's `drover:policy.deleteData`, where `drover up --delete-data` puts its names. It covers only the main cluster. */
export function permittedByStack(stack: string, config: StackConfig, environment: string): string[] {
  if (environment !== stack) return [];
  const { deleteData } = Object(decoded(config["drover:policy"] ?? "")) as { deleteData?: unknown };
  return Array.isArray(deleteData) ? deleteData : [];
}

/** The stack's `drover:sealingKeys`. Commands write them there, whatever the cluster's arguments are. */
export function sealingKeysOfStack(config: StackConfig): string[] {
  return keysIn(config["drover:sealingKeys"] ?? "").filter(isSealingKey);
}

/** `drover:readyTimeoutSeconds`, from the variables that Pulumi configures the provider with. */
export function readyTimeoutOfProvider(variables: { get(key: string): string | undefined }): number | undefined {
  const seconds = Number(variables.get("drover:config:readyTimeoutSeconds"));
  return seconds > 0 ? Math.min(seconds, readyTimeout.maxSeconds) : undefined;
}
