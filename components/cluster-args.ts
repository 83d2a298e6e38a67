import { pulumiCommand } from "@drover/lib/pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import type * as z from "zod";
import { configOf } from "../stacks/cluster-resources";
import { stackFile } from "../stacks/configuration-error";
import { ConfigurationError, environmentOf, settingsOf } from "../stacks/environment";
import { invalidSetting } from "../stacks/invalid-setting";
import { argsOfConfig } from "../stacks/reader";
import type { configuration } from "../stacks/schema";

type Settings = z.input<typeof configuration>;

/** Environment variables whose values may come from other resources. */
export type Variables = Record<string, pulumi.Input<string>>;

type AppEntry = Omit<NonNullable<Settings["apps"]>[string], "variables" | "secrets"> & {
  /** Environment variables, which override the file's. */
  variables?: Variables;
  /** Secret environment variables. */
  secrets?: Variables;
};

/**
 * The keys of the configuration reference without `drover:`, with the same defaults. They decide which resources exist, so
 * they are plain values. Only the variables and secrets of apps may be outputs.
 */
export interface ClusterArgs extends Omit<Settings, "apps"> {
  /** Apps, groups and jobs that are defined in JSON files. For definitions in code, use `App`, `Group` and `Job`. */
  apps?: Record<string, AppEntry>;
  /**
   * The name that machines, disks and networks carry, as in `drover-<environment>-ops100`. It cannot be changed later.
   * Default: the stack's name for the program's first cluster, and `<stack>-<cluster>` for the others.
   */
  environment?: string;
}

/**
 * The stack's `drover:*` settings as arguments.
 * @throws Error that lists each invalid setting with its line in the stack's file
 * @example
 * new Cluster("shop", { ...fromConfig(), slaves: 5 });
 */
export function fromConfig(): ClusterArgs {
  const stack = pulumi.getStack();
  // Under mocks there is no engine, and the configuration comes from no file. Without /proc the default file is checked,
  // and its comparison with Pulumi's settings rejects any other.
  const file = pulumi.runtime.getEngine() && (pulumiCommand()?.paths("--config-file").at(-1) ?? stackFile(stack));
  return argsOfConfig(stack, pulumi.runtime.allConfig(), file, (warning) => void pulumi.log.warn(warning));
}

/** Whether a value is known only later. */
export const isPending = (value: unknown): boolean => pulumi.Output.isInstance(value) || value instanceof Promise;

/** A copy without undefined values, and with a placeholder for each output in an app's variables. */
function plain(value: unknown, path: readonly string[], problems: string[]): unknown {
  if (isPending(value)) {
    if (/^apps\.[^.]+\.(variables|secrets)\./.test(path.join("."))) return "";
    const advice = "use a plain value, such as config.require() returns; Drover encrypts the secret ones in the state";
    problems.push(invalidSetting(path.join("."), "an output", advice));
    return undefined;
  }
  if (Array.isArray(value)) return value.map((each, index) => plain(each, [...path, String(index)], problems));
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).filter(([, each]) => each !== undefined);
  return Object.fromEntries(entries.map(([key, each]) => [key, plain(each, [...path, key], problems)]));
}

/**
 * Validates arguments as the settings of a file are validated.
 * @param source names the arguments in messages
 * @throws ConfigurationError
 */
export function validatedArgs(environment: string, args: ClusterArgs, source: string): Record<string, unknown> {
  const problems: string[] = [];
  const values = plain({ ...args, environment: undefined }, [], problems) as Record<string, unknown>;
  if (problems.length > 0) throw new ConfigurationError(environment, problems, source);
  environmentOf(environment, configOf(values), {
    source: { file: source, lineOf: () => undefined, spellingOf: () => undefined },
  });
  return settingsOf(configOf(values));
}
