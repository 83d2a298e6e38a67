import { existsSync, readFileSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, isAbsolute, join, relative, resolve } from "node:path";
import type { SavedProject } from "@drover/lib/backup/contents";
import { formatBytes } from "@drover/lib/backup/format-bytes";
import { imageFolders } from "../../components/apps/app-images";
import { declaredApps } from "../../components/apps/declared-apps";
import { composeInputs } from "../../components/apps/declared-compose";
import { installFileName } from "../../components/apps/install-file";
import { dockerInfo } from "../../operations/docker/host-engine";
import { version } from "../../package.json";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment } from "../../stacks/environment";
import { environments } from "../environments";
import { tryExec } from "../host/exec";
import { packageRoot, root, stateDir } from "../host/paths";
import { filesBelow } from "../images/digest";
import { patchLevelFile } from "../images/patch-level";
import { backendFolder, currentBackend, isBackendShared, projectId, projectSetting } from "../pulumi/backend";
import { configFile, stackEnvironment } from "../pulumi/stack";

/** The files travel to every core machine after each update, and the backup service holds them in memory. */
const budgetBytes = { needed: 64 * 1024 ** 2, others: 8 * 1024 ** 2 };

/** Whether the project is a checkout of Drover itself, rather than a user's folder. */
export const isCheckoutProject: boolean = root === packageRoot;

/** Where a path of a setting or a backup leads on this host. */
export const pathOnHost = (path: string): string => resolve(root, path.replace(/^~(?=\/)/, homedir()));

export const isInProject = (file: string): boolean => file.startsWith(`${root}/`);

const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile();

/** Packages are installed again, and the state folder is recovered in its own way. */
const isGenerated = (file: string): boolean =>
  `${file}/`.startsWith(`${stateDir}/`) || /(^|\/)(node_modules|\.drover|\.git)(\/|$)/.test(relative(root, file));

/** What the settings name directly, as they spell it. */
function namedBySettings({ certificate, oidc, openstack, ownMachines, apps }: Environment): string[] {
  const files = [certificate.file, certificate.acme?.caFile, oidc?.caFile, openstack?.caFile, ownMachines?.key];
  const definitions = Object.values(apps).map(({ definition }) => relative(root, join(root, definition)));
  return [...files.flatMap((file) => file ?? []), ...definitions];
}

/** What the declared definitions refer to in turn. @throws Error when one of them is invalid */
function namedByDefinitions(environment: Environment): string[] {
  const installFiles = Object.values(environment.apps).map(({ definition }) =>
    join(root, dirname(definition), installFileName),
  );
  const folders = imageFolders(declaredApps(environment)).map((name) => join(root, "apps", name));
  const programs = folders.flatMap((folder) => usedByCode(join(folder, "main.ts")));
  return [...installFiles, ...folders, ...programs, ...composeInputs(environment)];
}

/**
 * A program's files. It can read any file while it runs, so this takes every string in its code that names a file or
 * folder of the project. That also covers its imports.
 */
function usedByCode(path: string, found = new Set<string>()): string[] {
  const stem = path.replace(/\.js$/, "");
  const modules = [
    path,
    ...["ts", "tsx", "js", "json"].flatMap((type) => [`${stem}.${type}`, `${stem}/index.${type}`]),
  ];
  const file = modules.find(isFile) ?? path;
  const isDrover = isCheckoutProject && /^(components|lib)\//.test(relative(root, file));
  if (found.has(file) || !isInProject(file) || isGenerated(file) || isDrover || !existsSync(file)) return [...found];
  found.add(file);
  if (!/\.[cm]?[jt]sx?$/.test(file) || !isFile(file)) return [...found];
  for (const [, text = ""] of readFileSync(file, "utf8").matchAll(/(?<=["'`}])([\w./@ +-]{1,200})(?=["'`]|\$\{)/g)) {
    if (/\w/.test(text)) for (const base of [dirname(file), root]) usedByCode(join(base, text), found);
  }
  return [...found];
}

/** A checkout's other files are Drover's own. */
async function projectPaths(stack: string): Promise<{ needed: string[]; others: string[] }> {
  const needed = [patchLevelFile, ...usedByCode(resolve(root, projectSetting("main") ?? "index.ts"))];
  if (isCheckoutProject) return { needed, others: [] };
  const setUp = ["Pulumi.yaml", "package.json", "package-lock.json", "tsconfig.json", ".gitignore"];
  const tracked = (await tryExec("git", ["-C", root, "ls-files", "-z"]))?.split("\0") ?? [];
  const others = [
    ...environments().flatMap((name) => (name === stack ? [] : configFile(name))),
    "apps",
    ...tracked.filter((file) => file !== "" && !/^drover-[\w.-]+\.tgz$/.test(basename(file))),
  ];
  return { needed: [...setUp, ...needed], others };
}

class Collection {
  readonly files = new Map<string, SavedProject["files"][number]>();
  readonly omitted = new Map<string, SavedProject["omitted"][number]>();

  constructor(private readonly environmentFile: string) {}

  /** Adds files and folders, the smallest files first, as long as they fit. */
  add(paths: readonly string[], budget: number): void {
    let left = budget;
    const found = paths.flatMap((path) => this.expand(path)).sort((a, b) => a.size - b.size);
    for (const { path, size, mode } of found) {
      if (this.files.has(path) || this.omitted.has(path)) continue;
      try {
        if (size > left) throw new Error(`its ${formatBytes(size)} exceed the limit for the project's files`);
        this.files.set(path, { path, mode: mode & 0o777, base64: readFileSync(pathOnHost(path), "base64") });
        left -= size;
      } catch (error) {
        this.omit(path, error);
      }
    }
  }

  omit(path: string, error: unknown): void {
    this.omitted.set(path, { path, why: (error as Error).message.split("\n")[0] ?? "" });
  }

  private expand(path: string): { path: string; size: number; mode: number }[] {
    const start = pathOnHost(path);
    if (!existsSync(start)) return [];
    try {
      return filesBelow(start)
        .filter((file) => isFile(file) && !isGenerated(file) && file !== this.environmentFile)
        .map((file) => {
          const { size, mode } = statSync(file);
          return { path: join(path, relative(start, file)), size, mode };
        });
    } catch (error) {
      this.omit(path, error);
      return [];
    }
  }
}

/** A folder within the project stays relative, because the project may be recovered to another path. */
function sharedBackend(): string | undefined {
  if (!isBackendShared()) return undefined;
  const { url } = currentBackend();
  const folder = backendFolder(url);
  if (folder && isInProject(folder)) return url.replace(folder, `./${relative(root, folder)}`);
  return url.replace(/^(\w+:\/\/[^:/@]*):.*@/, "$1@").replace(/(?<=[?&])password=[^&]*&?/, "");
}

/** The project's files and settings that a recovery needs in addition to the environment's file and the state. */
export async function collectProject(stack: string): Promise<SavedProject> {
  const environment = stackEnvironment(stack);
  const collection = new Collection(configFile(stack));
  const { needed, others } = await projectPaths(stack);
  const named = namedBySettings(environment);
  // Such a key opens more than this cluster, and every colleague has another one.
  for (const path of named.filter((each) => pathOnHost(each).startsWith(join(homedir(), ".ssh/")))) {
    collection.omit(path, new Error("it is a personal SSH key"));
  }
  for (const path of named) if (!existsSync(pathOnHost(path))) collection.omit(path, new Error("it does not exist"));
  try {
    needed.push(...namedByDefinitions(environment));
  } catch (error) {
    collection.omit("the files that the declared apps refer to", error);
  }
  const portable = (path: string) => (isAbsolute(path) ? relative(root, path) : path);
  collection.add([...named, ...needed.map(portable)], budgetBytes.needed);
  collection.add(others.map(portable), budgetBytes.others);
  const engine = cloudFacts(environment).isSingleHost ? await dockerInfo().catch(() => undefined) : undefined;
  return {
    release: version,
    backend: sharedBackend(),
    id: projectId(),
    engine: engine?.ID,
    files: [...collection.files.values()],
    omitted: [...collection.omitted.values()],
  };
}
