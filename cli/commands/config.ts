import { nearest } from "@drover/lib/nearest";
import { Argument, type Command, InvalidArgumentError, Option } from "commander";
import { stackFile } from "../../stacks/configuration-error";
import { isRecord, valueIn } from "../../stacks/file/edit";
import { formatKey, type Key, parseKey } from "../../stacks/file/keys";
import { readStackFile } from "../../stacks/file/read";
import { isEncrypted, mapSecrets, writtenSetting } from "../../stacks/file/setting";
import { parseTree, type Tree } from "../../stacks/file/tree";
import { configuration, knownKeys, schemaAt } from "../../stacks/schema";
import { isSecretSetting } from "../../stacks/secret-settings";
import { converted } from "../../stacks/spellings";
import { environmentOption, examples } from "../command-line";
import { type Change, editSettings, environmentText, readSetting } from "../config/edit";
import { readValue } from "../terminal/ask";

interface EditOptions {
  environment: string;
  check: boolean;
  secret?: boolean;
  plaintext?: boolean;
}

export function addConfig(drover: Command): void {
  const config = drover
    .command("config")
    .description("Read and change the settings in an environment's file. Works before the first `drover up`.")
    .addHelpText(
      "after",
      examples("config set slaves 5 -e prod", "config set --secret alerts.webhook", "config get backup.repository"),
    );
  const subcommand = (name: string, description: string) =>
    config
      .command(name)
      .description(description)
      .addArgument(new Argument("<key>", 'such as slaves, backup.keep.daily, zones[0] or tags["a.b"]').argParser(key))
      .addOption(environmentOption())
      // For commands that were written for `pulumi config`.
      .addOption(new Option("--path").hideHelp());
  const noCheck = "write it even if the file becomes invalid";
  subcommand("set", "Validate a setting and write it. Keeps the file's comments and layout. Credentials are encrypted.")
    .argument("[value]", "a text, or YAML for a list or a map (default: a hidden prompt, or standard input)")
    .option("--secret", "encrypt the value")
    .addOption(new Option("--plaintext", "do not encrypt the value, even if it is a credential").conflicts("secret"))
    .option("--no-check", noCheck)
    .action(set);
  subcommand("get", "Print a setting or its default. A secret is decrypted, and a list or a map is printed as JSON.")
    .option("--show-secrets", "also decrypt the secrets within a list or a map")
    .action(get);
  subcommand("unset", "Remove a setting, so that its default applies.").option("--no-check", noCheck).action(unset);
}

function key(text: string): Key {
  const parsed = parseKey(text);
  if (parsed) return parsed;
  throw new InvalidArgumentError('it must be names with dots between them, [0] for an index, or ["a.b"] for any name');
}

const isDrovers = ([first]: Key): boolean => !first.includes(":");

/** @throws Error that suggests the nearest key, unless the schema has this one or it belongs to another package */
function assertKnown(path: Key): void {
  const depth = path.findIndex((_, index) => !schemaAt(path.slice(0, index + 1)));
  if (depth < 0 || !isDrovers(path)) return;
  const known = knownKeys(path.slice(0, depth));
  const meant = nearest(String(path[depth]), known);
  const hint = known.length > 0 ? ` Valid keys: ${known.join(", ")}` : "";
  throw new Error(`${formatKey(path)}: unknown key${meant ? `, did you mean ${meant}?` : "."}${hint}`);
}

/** The value that a text means for a setting. The schema says which type that has. */
function typed(path: Key, text: string): unknown {
  const issues = isDrovers(path) ? (schemaAt(path)?.safeParse(text).error?.issues ?? []) : [];
  const expected = issues.find((issue) => issue.code === "invalid_type")?.expected;
  if (expected === undefined) return text;
  if (!["array", "object", "record"].includes(expected)) return converted(text, expected) ?? text;
  const { tree, problems } = parseTree(text);
  if (problems.length === 0) return tree && !("value" in tree) ? typedTree(path, tree) : text;
  throw new Error(`${formatKey(path)} takes YAML or JSON, such as [a, b] or { a: 1 }: ${problems.join("; ")}`);
}

/** The schema also decides within a list or a map, so that a password such as 1e10 stays as it was typed. */
function typedTree(path: Key, tree: Tree): unknown {
  if ("items" in tree) return tree.items.map((item, index) => typedTree([...path, index], item));
  if ("value" in tree) return tree.plain && tree.value !== null ? typed(path, tree.plain) : tree.value;
  return Object.fromEntries([...tree.entries].map(([key, child]) => [key, typedTree([...path, key], child)]));
}

/** The changes that encrypt the credentials within a map, or all its values. */
function secretsIn(path: Key, value: unknown, isAll: boolean): Change[] {
  if (typeof value !== "object" || value === null) {
    return value !== null && (isAll || isSecretSetting(path)) ? [{ path, value, secret: true }] : [];
  }
  const entries = isRecord(value) ? Object.entries(value) : [...(value as unknown[]).entries()];
  return isEncrypted(value) ? [] : entries.flatMap(([key, item]) => secretsIn([...path, key], item, isAll));
}

async function set(path: Key, given: string | undefined, options: EditOptions): Promise<void> {
  const { environment: stack, plaintext, check } = options;
  if (check) assertKnown(path);
  const wasSecret = isEncrypted(writtenSetting(readable(stack), path));
  const isSecret = options.secret || (!plaintext && (wasSecret || isSecretSetting(path)));
  const text = given ?? (await readValue(`Value of ${formatKey(path)} (hidden): `));
  if (text === "" && (isSecret || given === undefined)) {
    throw new Error(`the value is empty. To remove ${formatKey(path)}, use \`drover config unset\``);
  }
  const value = typed(path, text);
  const changes: Change[] =
    typeof value === "object"
      ? [{ path, value }, ...(plaintext ? [] : secretsIn(path, value, isSecret))]
      : [{ path, value: isSecret ? text : value, secret: isSecret }];
  const problems = await editSettings(stack, changes, { check });
  const secrets = changes.filter(({ secret }) => secret).map((change) => formatKey(change.path));
  const encrypted = typeof value === "object" ? `, with ${secrets.join(", ")} encrypted,` : " as a secret";
  report(stack, `Set ${formatKey(path)}${secrets.length > 0 ? encrypted : ""} in`, problems);
}

async function unset(path: Key, { environment: stack, check }: EditOptions): Promise<void> {
  const before = readable(stack);
  // A misspelled key that is in the file can be removed.
  if (writtenSetting(before, path) === undefined) assertKnown(path);
  const problems = await editSettings(stack, [{ path }], { check });
  if (environmentText(stack) !== before) report(stack, `Removed ${formatKey(path)} from`, problems);
  else process.stderr.write(`${formatKey(path)} is not set in ${stackFile(stack)}.\n`);
}

function report(stack: string, action: string, problems: readonly string[]): void {
  const next =
    problems.length === 0
      ? `To apply it, run: drover up ${stack}`
      : `The file cannot be used yet:\n${problems.map((problem) => `  - ${problem}`).join("\n")}`;
  process.stderr.write(`${action} ${stackFile(stack)}. ${next}\n`);
}

/** The environment file's text. @throws ConfigurationError if it is malformed */
function readable(stack: string): string {
  const text = environmentText(stack);
  readStackFile(stack, text);
  return text;
}

function get(path: Key, { environment: stack, showSecrets }: { environment: string; showSecrets?: boolean }): void {
  const text = readable(stack);
  const written = writtenSetting(text, path);
  const isMasked = !showSecrets && written !== undefined && !isEncrypted(written);
  const value = (isMasked ? mapSecrets(written, () => "[secret]") : readSetting(stack, path, text)) ?? defaultOf(path);
  process.stdout.write(`${typeof value === "object" ? JSON.stringify(value, null, 2) : value}\n`);

  function defaultOf([first, ...below]: Key): unknown {
    assertKnown(path);
    const section = mapSecrets(writtenSetting(text, [first]), String);
    const found = valueIn(configuration.safeParse({ [first]: section }).data, [first, ...below]);
    if (found === undefined) throw new Error(`${formatKey(path)} is not set in ${stackFile(stack)}`);
    return found;
  }
}
