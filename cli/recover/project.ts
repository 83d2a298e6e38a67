import { chmodSync, existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import type { SavedProject, SavedState } from "@drover/lib/backup/contents";
import { parseDocument } from "yaml";
import { isCheckoutProject, isInProject, pathOnHost } from "../backup/project-files";
import { exec } from "../host/exec";
import { readIfExists } from "../host/files";
import { packageRoot, root, stateDir } from "../host/paths";
import { createProject, stockProgram } from "../init/project";
import {
  projectFile,
  projectId,
  projectIdKey,
  projectName,
  projectSetting,
  writeProjectSetting,
} from "../pulumi/backend";
import { passesOnlyConfig } from "../pulumi/preview";
import { configFile, withoutEncryptionSalt } from "../pulumi/stack";
import { say } from "../terminal/progress";

/** What a recovery does with one saved file. */
export interface FileStep {
  path: string;
  /**
   * `replace` keeps a copy of the present file. `keep` leaves a file that differs from the saved one, and `offer` a
   * missing one. Both write the saved file to the state folder instead.
   */
  action: "create" | "replace" | "keep" | "offer";
  data: Buffer;
  mode: number;
}

/** These describe the installation, so they are merged with the present ones. */
const setUpFiles = ["Pulumi.yaml", "package.json", "package-lock.json"];

const savedText = (project: SavedProject | undefined, name: string): string | undefined => {
  const file = project?.files.find(({ path }) => path === name);
  return file && Buffer.from(file.base64, "base64").toString();
};

/** A checkout's program imports the sources, and any other the package. */
function forThisInstallation(program: string): string {
  return program.replace(
    /from "(drover|\.\/components)"/g,
    isCheckoutProject ? 'from "./components"' : 'from "drover"',
  );
}

/** The program of `drover init` or of a fresh checkout is nobody's work, and would build another cluster. */
function givesWayTo(saved: string, present: string): boolean {
  return isCheckoutProject ? passesOnlyConfig(present) && !passesOnlyConfig(saved) : present === stockProgram();
}

/**
 * The saved files that are missing or differ. Present ones stay, because they may be newer than the backup.
 * @param prefersSaved whether the saved environment file replaces the present one
 */
export function planFiles(stack: string, saved: SavedState, prefersSaved: boolean): FileStep[] {
  const own = { path: relative(root, configFile(stack)), mode: 0o644, data: Buffer.from(saved.environmentFile) };
  const others = (saved.project?.files ?? [])
    .filter(({ path }) => !setUpFiles.includes(path))
    .map(({ path, mode, base64 }) => {
      const data = Buffer.from(base64, "base64");
      return { path, mode, data: path === "index.ts" ? Buffer.from(forThisInstallation(String(data))) : data };
    });
  return [own, ...others].flatMap((file): FileStep[] => {
    const target = pathOnHost(file.path);
    if (!existsSync(target)) return [{ ...file, action: "create" }];
    const present = readFileSync(target);
    if (present.equals(file.data)) return [];
    if (file === own) {
      const isSame = withoutEncryptionSalt(String(present)) === withoutEncryptionSalt(saved.environmentFile);
      return isSame && !prefersSaved ? [] : [{ ...file, action: prefersSaved ? "replace" : "keep" }];
    }
    const isReplaced = file.path === "index.ts" && givesWayTo(String(file.data), String(present));
    return [{ ...file, action: isReplaced ? "replace" : "keep" }];
  });
}

/** For a recovery that nobody has confirmed: a backup must not create files all over the host. */
export function withinProject(steps: readonly FileStep[]): FileStep[] {
  const isOutside = ({ action, path }: FileStep) => action === "create" && !isInProject(pathOnHost(path));
  return steps.map((step) => (isOutside(step) ? { ...step, action: "offer" } : step));
}

/** A file is either complete or missing, so an interrupted call can be repeated. */
function write(file: string, data: Buffer | string, mode = 0o644): void {
  mkdirSync(dirname(file), { recursive: true, ...(!isInProject(file) && { mode: 0o700 }) });
  const partial = `${file}.recovering`;
  writeFileSync(partial, data, { mode: 0o600 });
  chmodSync(partial, mode & 0o777);
  renameSync(partial, file);
}

function keepCopy(file: string, saved: Buffer): void {
  const present = readFileSync(file, "utf8");
  if (withoutEncryptionSalt(present) === withoutEncryptionSalt(String(saved))) return;
  let copy = `${file}.before-recover`;
  for (let number = 2; existsSync(copy); number++) copy = `${file}.before-recover-${number}`;
  write(copy, present, 0o600);
  say(`${relative(root, file)} differs from the saved file, and was kept as ${relative(root, copy)}`);
}

/** Makes a saved file available that cannot take its place, such as another host's `~/.ssh/id_ed25519`. */
function setAside({ path, data }: FileStep, why: string): void {
  const copy = join(stateDir, "recovered", path.replace(/^(~|\.\.|\/)+/, "").replaceAll("..", "_"));
  write(copy, data, 0o600);
  say(`${path} ${why}; the saved file is ${relative(root, copy)}`);
}

export function writeFiles(steps: readonly FileStep[]): void {
  for (const step of steps) {
    const file = pathOnHost(step.path);
    if (step.action === "keep" || step.action === "offer") {
      setAside(step, step.action === "keep" ? "differs from the saved file, and stays" : "is outside the project");
      continue;
    }
    if (step.action === "replace") keepCopy(file, step.data);
    try {
      write(file, step.data, step.mode);
    } catch (error) {
      if (isInProject(file)) throw error;
      setAside(step, `cannot be written (${(error as NodeJS.ErrnoException).code})`);
    }
  }
}

/** Sets or removes `backend.url` in the text of a Pulumi.yaml. */
function withBackend(text: string, url: string | undefined): string {
  const document = parseDocument(text);
  if (document.getIn(["backend", "url"]) === url) return text;
  if (url === undefined) document.delete("backend");
  else document.setIn(["backend", "url"], url);
  return document.toString({ lineWidth: 0 });
}

/**
 * Makes the folder the saved Pulumi project. A backup of an earlier release or of a checkout has no Pulumi.yaml.
 * @param name the project's name in the state's URNs
 * @param backend the value for `backend.url`
 */
export function writeProjectFile(project: SavedProject | undefined, name: string, backend: string | undefined): void {
  const saved = savedText(project, basename(projectFile));
  if (saved !== undefined && !existsSync(projectFile)) write(projectFile, withBackend(saved, backend));
  if (!isCheckoutProject) createProject(root);
  if (projectName() !== name) writeProjectSetting(["name"], name);
  if (projectSetting("backend", "url") !== backend) {
    write(projectFile, withBackend(readFileSync(projectFile, "utf8"), backend));
  }
  if (project?.id && !projectId()) writeProjectSetting([projectIdKey], project.id);
}

type Dependencies = Record<"dependencies" | "devDependencies", Record<string, string> | undefined>;

/** Adds the saved versions of the packages that are not installed to the lock file. */
function restoreLockedVersions(project: SavedProject | undefined): void {
  const file = join(root, "package-lock.json");
  const [saved, present] = [savedText(project, basename(file)), readIfExists(file)];
  if (saved === undefined || present === undefined) return;
  const [before, now] = [saved, present].map((text) => JSON.parse(text) as { packages?: object });
  write(file, `${JSON.stringify({ ...now, packages: { ...before?.packages, ...now?.packages } }, null, 2)}\n`);
}

/**
 * Adds the saved package.json to the one that installing Drover has created, and installs what the program lacks.
 * Drover itself stays as it is installed, because the saved file may name a tarball that was lost.
 */
export async function installDependencies(project: SavedProject | undefined): Promise<void> {
  const [text, file] = [savedText(project, "package.json"), join(root, "package.json")];
  if (text === undefined || isCheckoutProject) return;
  const saved = JSON.parse(text) as Dependencies;
  const present = JSON.parse(readIfExists(file) ?? "{}") as Dependencies;
  const drover = { ...present.devDependencies, ...present.dependencies }.drover ?? `file:${packageRoot}`;
  const merged = (key: keyof Dependencies) => {
    const { drover: _own, ...others } = { ...saved[key], ...present[key] };
    const hasDrover = key === (saved.devDependencies?.drover ? "devDependencies" : "dependencies");
    return hasDrover ? { ...others, drover } : saved[key] || present[key] ? others : undefined;
  };
  const result = {
    ...present,
    ...saved,
    dependencies: merged("dependencies"),
    devDependencies: merged("devDependencies"),
  };
  // A checkout of the project has the program, and its package.json is at least as new as the saved one.
  if (!existsSync(projectFile)) write(file, `${JSON.stringify(result, null, 2)}\n`);
  const { dependencies, devDependencies } = JSON.parse(readIfExists(file) ?? "{}") as Dependencies;
  const missing = Object.keys({ ...dependencies, ...devDependencies }).filter(
    (name) => !existsSync(join(root, "node_modules", name)),
  );
  if (missing.length === 0) return;
  restoreLockedVersions(project);
  say(`installing the project's packages: ${missing.join(", ")}`);
  await exec("npm", ["install", "--prefix", root, "--ignore-scripts", "--no-audit", "--no-fund"], {
    cwd: root,
    timeoutMs: 15 * 60_000,
  });
}
