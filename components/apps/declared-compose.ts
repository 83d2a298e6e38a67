import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { convertCompose } from "@drover/lib/compose/convert";
import { dockerfileOf } from "@drover/lib/compose/dockerfile";
import { type ResolvedImages, wantedImages } from "@drover/lib/compose/images";
import { defaultOverride, type Loaded, loadCompose, loaderPath } from "@drover/lib/compose/load";
import { isCompose } from "@drover/lib/compose/sources";
import type { Fields } from "@drover/lib/definitions/problem";
import { packageRoot, projectRoot } from "@drover/lib/roots";
import { sharedVolume } from "@drover/lib/shared-volume";
import type { Environment } from "../../stacks/environment";
import { invalidSetting } from "../../stacks/invalid-setting";
import { stateFolder } from "../build-record";
import { inRegistry } from "./app-folder";

type Entry = Environment["apps"][string];

/** What a group from a Compose file has besides its definition. */
export interface ComposeExtras {
  /** The secret variables of each app, by id. Their values may contain {@link secretMarker}s. */
  secrets: Record<string, Record<string, string>>;
  /** The entry's variables and secrets that the files use. Only the others go to every app. */
  substituted: string[];
  /** The host's images that must be pushed. */
  images: string[];
  /** The images that set-up has yet to build or inspect. */
  unresolved: string[];
}

/** Stands for a secret of the entry during substitution, because the value must not reach the definition. */
const markerOf = (name: string): string => `__drover_secret_${name}_end__`;
export const secretMarker = /__drover_secret_(\w+?)_end__/g;

export function isComposeEntry({ definition }: Entry): boolean {
  const path = join(projectRoot, definition);
  try {
    return isCompose(path, readFileSync(path, "utf8"));
  } catch {
    // The reader of definitions explains this.
    return false;
  }
}

/** Loads an entry's files. The shell's variables have no effect, so that everybody deploys the same. */
export function loadEntry(key: string, entry: Entry): Loaded {
  // The Pulumi program is synchronous, and may run without the command.
  if (!existsSync(loaderPath()))
    execFileSync(join(packageRoot, "drover"), ["setup", "--compose"], { stdio: ["ignore", 2, 2] });
  const override = defaultOverride(join(projectRoot, entry.definition));
  const markers = Object.fromEntries(Object.keys(entry.secrets).map((name) => [name, markerOf(name)]));
  try {
    return loadCompose({
      base: projectRoot,
      files: [entry.definition, ...(entry.overrides ?? (override ? [relative(projectRoot, override)] : []))],
      variables: { ...entry.variables, ...markers },
      projectName: entry.project,
      profiles: entry.profiles,
    });
  } catch (error) {
    throw invalid(key, entry, (error as Error).message.split("\n"));
  }
}

const invalid = (key: string, { definition }: Entry, reasons: readonly string[]): Error =>
  new Error(reasons.map((reason) => invalidSetting(`apps.${key}.definition`, definition, reason)).join("\n"));

/** Where set-up records the images of an environment's Compose files, by the entries' keys. */
export const composeImagesFile = ({ name }: Environment): string =>
  resolve(projectRoot, stateFolder, `compose-${name}.json`);

/** Converts an entry's Compose files to a group. @throws Error that names the key, file and line */
export function readComposeEntry(
  environment: Environment,
  key: string,
  entry: Entry,
  warn: (line: string) => void,
): { value: Fields; compose: ComposeExtras } {
  const loaded = loadEntry(key, entry);
  const file = composeImagesFile(environment);
  const images: ResolvedImages = (existsSync(file) && JSON.parse(readFileSync(file, "utf8"))[key]) || {};
  const { group, apps, findings } = convertCompose(loaded, { registry: inRegistry, images });
  const secrets: ComposeExtras["secrets"] = {};
  const members = apps.map(({ id, value, describe, secrets: files }) => {
    const variables = Object.entries(value.env as Record<string, string>);
    const marked = variables.filter(([, text]) => text.search(secretMarker) >= 0);
    const plain = { ...value, env: Object.fromEntries(variables.filter((each) => !marked.includes(each))) };
    const [leak] = JSON.stringify(plain).matchAll(secretMarker);
    if (leak)
      findings.errors.push(
        describe([], `the secret ${leak[1]} would be visible in the definition. Use it only in environment or secrets`),
      );
    secrets[id] = Object.fromEntries([...marked, ...Object.entries(files).map(([name, { value }]) => [name, value])]);
    return plain;
  });
  if (findings.errors.length > 0) throw invalid(key, entry, findings.errors);
  for (const warning of findings.warnings) warn(warning);
  const wanted = wantedImages(loaded.project);
  return {
    value: { id: group.id, apps: members },
    compose: {
      secrets,
      substituted: substitutedIn(loaded, entry),
      images: wanted.flatMap(({ key }) => (images[key]?.isLocal ? images[key].image : [])),
      unresolved: wanted.flatMap(({ key, build, needsConfig }) =>
        (build || needsConfig) && images[key]?.config === undefined ? key : [],
      ),
    },
  };
}

/** The variables or secrets of an entry that are not for substitution in its Compose files. */
export function forEveryApp<T>(
  values: Readonly<Record<string, T>>,
  compose: ComposeExtras | undefined,
): Record<string, T> {
  return Object.fromEntries(Object.entries(values).filter(([name]) => !compose?.substituted.includes(name)));
}

function substitutedIn(loaded: Loaded, entry: Entry): string[] {
  const files = [...loaded.sources.paths, ...variableFiles(loaded)].filter((path) => existsSync(path));
  const texts = files.map((path) => readFileSync(path, "utf8")).join("\n");
  const named = [...texts.matchAll(/(?<!\$)\$\{?(\w+)/g)].map(([, name]) => name);
  // `environment: [NAME]` passes a variable on without a dollar sign.
  const isPassedOn = (name: string): boolean =>
    Object.values(loaded.project.services).some(
      ({ environment }) => environment?.[name] === (entry.variables[name] ?? markerOf(name)),
    );
  return Object.keys({ ...entry.variables, ...entry.secrets }).filter(
    (name) => named.includes(name) || name in loaded.variables || isPassedOn(name) || name.startsWith("COMPOSE_"),
  );
}

function variableFiles({ envFiles, project }: Loaded): string[] {
  const ofServices = Object.values(project.services).flatMap(({ env_file = [], label_file = [] }) => [
    ...env_file.map((each) => (typeof each === "string" ? each : each.path)),
    ...label_file,
  ]);
  return [...envFiles, ...ofServices];
}

/** The absolute paths of the files and folders that an environment's Compose files consist of, mount or build. */
export function composeInputs(environment: Environment): string[] {
  const paths = Object.entries(environment.apps).flatMap(([key, entry]) => {
    if (!isComposeEntry(entry)) return [];
    const loaded = loadEntry(key, entry);
    const { services, secrets = {}, configs = {} } = loaded.project;
    return [
      ...loaded.sources.paths,
      ...variableFiles(loaded),
      ...[...Object.values(secrets), ...Object.values(configs)].map(({ file }) => file),
      ...Object.values(services).flatMap(({ build, volumes = [] }) => [
        ...(build ? [build.context, dockerfileOf(build), ...Object.values(build.additional_contexts ?? {})] : []),
        ...volumes.map(({ type, source }) => (type === "bind" ? source : undefined)),
      ]),
    ];
  });
  const isOwn = (path = ""): boolean =>
    path.startsWith("/") && !path.startsWith("/etc/") && !path.startsWith(`${sharedVolume.mountPoint}/`);
  return [...new Set(paths)].filter((path = "") => isOwn(path) && existsSync(path)) as string[];
}
