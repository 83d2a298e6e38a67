import { existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { warningsIn } from "@drover/lib/definitions/lint/lint";
import type { DefinitionFile } from "@drover/lib/definitions/read";
import { readDefinitionFile } from "@drover/lib/definitions/read-file";
import { type Workload, workloadsIn } from "@drover/lib/definitions/workloads";
import { isSealed } from "@drover/lib/sealed-secret";
import { assertValidSettings, parseKey, type Settings, selects, shortName } from "../../components/apps/app-settings";
import { type InstallFile, installFileName, readInstallFile } from "../../components/apps/install-file";
import type { Environment } from "../../stacks/environment";
import { labelPattern } from "../../stacks/patterns";
import { notFound } from "../apps/find";
import { packageRoot, root } from "../host/paths";

/** A folder in apps/, with its definitions. */
export interface Service extends InstallFile {
  name: string;
  folder: string;
  files: DefinitionFile[];
  workloads: Workload[];
}

/** The folders in apps/ by name. The project's take precedence over the package's. */
export function serviceFolders(): Map<string, string> {
  const parents = [packageRoot, root].map((base) => join(base, "apps")).filter((parent) => existsSync(parent));
  const entries = parents.flatMap((parent) => readdirSync(parent).map((name) => [name, join(parent, name)] as const));
  const folders = entries.filter(([, path]) => statSync(path, { throwIfNoEntry: false })?.isDirectory());
  return new Map(folders.sort(([a], [b]) => a.localeCompare(b)));
}

function defaultDefinition(folder: string): string {
  const found = readdirSync(folder).filter((file) => /^(app|group)\.(jsonc?|ya?ml)$/.test(file));
  if (found.length === 1) return found[0] ?? "";
  const problem =
    found.length === 0 ? "has no app.json, app.yaml, group.json or group.yaml" : `has ${found.join(", ")}`;
  throw new Error(`${folder} ${problem}. List the files to deploy as \`definitions\` in its ${installFileName}`);
}

/** @throws Error if there is no such folder, or it is invalid or cannot be installed */
export function readService(name: string): Service {
  const folders = serviceFolders();
  const bare = name.replace(/^(\.\/)?apps\/|\/$/g, "");
  const folder = folders.get(bare);
  if (!folder) throw notFound("service", name, [...folders.keys()], "`drover install`");
  if (!labelPattern.test(bare)) throw new Error(`rename ${folder}: use lower-case letters, digits and inner dashes`);
  const install = readInstallFile(folder);
  if (install.refusal) throw new Error(`${bare} is not managed with this command. ${install.refusal}`);
  const names = install.definitions ?? [defaultDefinition(folder)];
  const files = names.map((file) => readDefinitionFile(join(folder, file)));
  return { ...install, name: bare, folder, files, workloads: files.flatMap(workloadsIn) };
}

export const appsOf = ({ workloads }: Service): Workload[] => workloads.filter(({ kind }) => kind === "app");

export const warningsOf = ({ files }: Service): string[] => warningsIn(files);

/** A service and everything that it requires, requirements first. @throws Error for a cycle */
export function withRequirements(service: Service, dependents: readonly string[] = []): Service[] {
  const path = [...dependents, service.name];
  if (dependents.includes(service.name)) throw new Error(`services require each other: ${path.join(" -> ")}`);
  const sources = Object.values(service.secrets).flatMap((source) => (source === "generate" ? [] : source.service));
  const all = [...service.requires, ...sources].flatMap((name) => withRequirements(readService(name), path));
  return [...new Map([...all, service].map((each) => [each.name, each])).values()];
}

/** Checks the service's default settings and those from the command line. @throws Error that names the setting */
export function assertSettingsFit(service: Service, given: Settings): void {
  const isSecret = (key: string): boolean => Object.hasOwn(service.secrets, parseKey(key).field);
  for (const [key, value] of Object.entries(given).filter(([key]) => isSecret(key))) {
    const { selector, field } = parseKey(key);
    if (selector !== "") throw new Error(`all apps of ${service.name} share the secret ${field}. Omit "${selector}."`);
    if (!isSealed(value)) throw new Error(`${key} is a secret. Pass the output of: drover secrets seal`);
  }
  const apps = appsOf(service).map(({ value }) => value);
  const plain = Object.entries(given).filter(([key]) => !isSecret(key));
  assertValidSettings({ ...service.settings, ...Object.fromEntries(plain) }, apps);
}

/** Assigns the service's replicas to the zones that have slaves, in turn. */
export function zoneSettings(service: Service, { pools }: Pick<Environment, "pools">): Settings {
  const zones = [...new Set(pools.flatMap(({ slaves }) => slaves.map(({ zone }) => zone)))].sort();
  const { spread } = service;
  if (spread === undefined || zones.length < 2) return {};
  const replicas = appsOf(service).filter(({ id }) => selects(spread, id));
  return Object.fromEntries(replicas.map(({ id }, i) => [`${shortName(id)}.zone`, zones[i % zones.length] ?? ""]));
}
