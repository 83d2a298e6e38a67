import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { parse, stringify } from "yaml";
import { compile, type Target } from "../../../cli/compile/compile";
import { libraryTargets } from "../../../cli/compile/targets";
import { ExecError, exec } from "../../../cli/host/exec";
import { binDir, root, stateDir } from "../../../cli/host/paths";
import { writePluginScript } from "../../../cli/steps/plugin-script";
import { imageNames, optionalImageNames } from "../../../stacks/settings/services";
import { Store } from "../../mocks/store";
import { SharedMock } from "./shared-mock";

/** The providers that are always mocked. */
const packages = ["openstack", "azure-native", "docker", "drover"];

const minuteMs = 60_000;

export const mockTarget = {
  entry: join(root, "test", "mocks", "main.ts"),
  output: join(stateDir, "mock-provider"),
  base: root,
  isStandalone: true,
  isPlugin: true,
};

/** By default Pulumi rewrites the whole state at every step, which takes most of the time of an update with mocks. */
const fewerWrites = { PULUMI_SKIP_CHECKPOINTS: "true", GOGC: "400" };

/** The repository's program on the compiled library, which starts much faster than the sources. */
async function compiledProgram(): Promise<string> {
  const { code } = await compile(libraryTargets[0] as Target);
  return readFileSync(join(root, "index.ts"), "utf8").replace('"./components"', JSON.stringify(code));
}

/** The result of a CLI run. */
export interface Run {
  ok: boolean;
  output: string;
  seconds: number;
}

/** A Pulumi project in a temporary folder, with its own state and mock providers. */
export class Project {
  readonly store: Store;
  private readonly env: Record<string, string>;
  private sharedMock: SharedMock | undefined;

  private constructor(
    readonly folder: string,
    readonly stack: string,
  ) {
    this.store = new Store(join(folder, "cloud"));
    this.env = {
      PATH: `${join(folder, "bin")}:${binDir}:${process.env.PATH}`,
      PULUMI_HOME: join(folder, "home"),
      PULUMI_BACKEND_URL: `file://${join(folder, "backend")}?metadata=skip`,
      PULUMI_CONFIG_PASSPHRASE: "engine test",
      PULUMI_SKIP_UPDATE_CHECK: "true",
      PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "true",
      DROVER_STATE_DIR: ".drover",
      MOCK_FOLDER: join(folder, "cloud"),
    };
  }

  /**
   * A project that runs this repository's program, or another one.
   * @param config the stack's configuration
   * @param program a TypeScript file, which runs from source with Pulumi's default settings
   * @param nodeargs how Node.js runs the program; Pulumi.yaml says how it runs index.ts
   */
  static async make(stack: string, config: Readonly<Record<string, unknown>>, program?: string, nodeargs?: string) {
    const folder = mkdtempSync(join(tmpdir(), "drover-engine-"));
    const project = new Project(folder, stack);
    for (const name of ["backend", "home", "stacks", ".drover", "bin"]) mkdirSync(join(folder, name));
    const shipped = parse(readFileSync(join(root, "Pulumi.yaml"), "utf8")) as { runtime: { options: object } };
    const { options } = shipped.runtime;
    const runtime = { name: "nodejs", options: nodeargs === undefined ? options : { ...options, nodeargs } };
    const plugins = { providers: [{ name: "drover", path: "bin" }] };
    writeFileSync(join(folder, "Pulumi.yaml"), stringify({ ...shipped, runtime, plugins }));
    writeFileSync(join(folder, "package.json"), JSON.stringify({ name: "drover", main: "index.ts" }));
    if (program) {
      // Node.js resolves the program's imports from its real path.
      symlinkSync(program, join(folder, "index.ts"));
    } else {
      writeFileSync(join(folder, "index.ts"), await compiledProgram());
      Object.assign(project.env, fewerWrites);
    }
    symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));
    symlinkSync(join(root, "policy"), join(folder, "policy"));
    symlinkSync(join(root, "images"), join(folder, "images"));
    const names = [...imageNames, ...optionalImageNames, "machine"].map((name) => [
      name,
      `drover/${name}:0123456789ab`,
    ]);
    const setUp = {
      store: "drover-images-s",
      clone: "c",
      cgroupVersion: 1,
      images: Object.fromEntries(names),
      appImages: {},
    };
    writeFileSync(join(folder, ".drover", "images.json"), JSON.stringify(setUp));
    const mock = join(folder, "bin", "mock");
    await writePluginScript(mock, mockTarget);
    if (!program) project.sharedMock = await SharedMock.start(mock, join(folder, "cloud"));
    for (const name of packages) {
      const launcher = join(folder, "bin", `pulumi-resource-${name}`);
      // The data check of `drover` needs the environment of its run.
      const shared = name === "drover" ? undefined : project.sharedMock?.launcher;
      writeFileSync(launcher, shared ?? `#!/bin/sh\nMOCK_PACKAGE=${name} exec node '${mock}' "$@"\n`);
      chmodSync(launcher, 0o755);
    }
    project.configure(config);
    await project.run("stack", "init", stack);
    return project;
  }

  /** Replaces a mock with a real plugin. `variables` are its credentials. */
  usePlugin(binary: string, variables: Readonly<Record<string, string>>): void {
    const launcher = join(this.folder, "bin", basename(binary));
    rmSync(launcher);
    symlinkSync(binary, launcher);
    Object.assign(this.env, variables);
  }

  /** Removes the folder with everything in it. */
  remove(): void {
    this.sharedMock?.stop();
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** Writes the stack's configuration. */
  configure(config: Readonly<Record<string, unknown>>): void {
    const file = join(this.folder, "stacks", `Pulumi.${this.stack}.yaml`);
    const salt = /^encryptionsalt: .*$/m.exec(this.text(file))?.[0];
    writeFileSync(file, `${salt ? `${salt}\n` : ""}${stringify({ config })}`);
  }

  private text(file: string): string {
    try {
      return readFileSync(file, "utf8");
    } catch {
      return "";
    }
  }

  /** Runs the CLI on the stack. A failed run is returned, not thrown. */
  async run(...words: string[]): Promise<Run> {
    const started = performance.now();
    const named = words[0] === "stack" ? words : [...words, "--stack", this.stack];
    const result = (ok: boolean, output: string) => ({ ok, output, seconds: (performance.now() - started) / 1000 });
    try {
      const options = { cwd: this.folder, env: this.env, timeoutMs: 10 * minuteMs };
      return result(true, await exec("pulumi", [...named, "--non-interactive"], options));
    } catch (error) {
      if (error instanceof ExecError && error.code !== undefined) return result(false, error.output);
      throw error;
    }
  }

  /** The same project, with another stack. */
  forStack(stack: string): Project {
    return new Project(this.folder, stack);
  }

  /** Runs `drover` on the project's files and state, as an installed package. @returns its standard output */
  drover(...args: string[]): Promise<string> {
    const cwd = join(this.folder, "installed");
    if (mkdirSync(join(cwd, "node_modules"), { recursive: true })) {
      symlinkSync(root, join(cwd, "node_modules", "drover"));
      for (const name of ["Pulumi.yaml", "stacks"]) symlinkSync(join(this.folder, name), join(cwd, name));
    }
    return exec(join(root, "drover"), args, { cwd, env: this.env, timeoutMs: 2 * minuteMs });
  }

  /** The sorted names of the mock cloud's resources whose type contains `type`. */
  resourceNames(type = ""): string[] {
    return [...this.store.all().values()]
      .filter((kept) => kept.type.includes(type))
      .map(({ name }) => name)
      .sort();
  }
}
