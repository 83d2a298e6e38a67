import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { isAbsolute, join } from "node:path";
import { PassThrough, type Readable, type Writable } from "node:stream";
import { retry } from "../poll";
import { explainFullDisk } from "./destination";
import { assertEmptyFolder } from "./folder";
import { copyTimeoutMs } from "./machine-access";

export interface ResticOptions {
  /** An absolute folder, or one of restic's URLs such as `s3:…`. */
  location: string;
  password: string;
  /** Credentials of the storage, in addition to this process's environment. */
  variables?: Readonly<Record<string, string>>;
  /** Runs restic as this user, so that a folder's owner can read the files in it. */
  user?: { uid: number; gid: number };
  /** Called before rclone is run. */
  provideRclone?(): Promise<void>;
}

/** The variables for a program that accesses the storage. */
export function environmentOf({ variables }: ResticOptions): Record<string, string | undefined> {
  // The user's own RESTIC_PASSWORD_FILE and the like belong to other repositories.
  const inherited = Object.entries(process.env).filter(([name]) => !/^RESTIC_(PASSWORD|REPOSITORY|KEY)/.test(name));
  return { ...Object.fromEntries(inherited), ...variables };
}

/** Whether a folder has, or had, a restic repository. */
export function isRepositoryFolder(folder: string): boolean {
  return ["keys", "snapshots", "index"].filter((name) => existsSync(join(folder, name))).length >= 2;
}

/** Pruning locks the repository exclusively. */
const lockWait = { timeoutMs: 10 * 60_000, intervalMs: 5_000 };

const isLocked = (error: unknown): boolean => error instanceof ResticError && error.isLocked;

/** restic says "repository does not exist" since 0.17. Earlier releases have only the storage's own words. */
const notFound =
  /(repository|key|bucket|blob|container|object|file|<config\/>) does(n't| not) exist|not ?found|no such (file|object)|[ =]404\b/i;

/** Since 0.17, restic retries this for 15 minutes. Once interrupted, it reports that there is no repository. */
const retriesMissingContainer = /Stat\(<config\/>\) returned error, retrying.*(container|bucket) does not exist/s;

/** restic failed. `output` has its own words. */
export class ResticError extends Error {
  constructor(
    message: string,
    readonly output: string,
  ) {
    super(message);
  }

  get isMissingRepository(): boolean {
    // restic asks this after any error on the config file, even a rejected login.
    const [cause = "", location] = this.output.split("Is there a repository at the following location");
    return location !== undefined && notFound.test(cause);
  }

  get isLocked(): boolean {
    return /repository is already locked/.test(this.output);
  }
}

/** Hides a password in a URL, as `rest:` locations may have. */
export function displayLocation(location: string): string {
  return location.replace(/(:\/\/[^/:@]+):[^/@]*@/, "$1:***@");
}

const keptErrorCharacters = 16_384;
const killGraceMs = 10_000;

const damage =
  /ciphertext verification failed|repository contains errors|not found in (index|repository)|invalid data returned|hash does not match|damaged|ciphertext too short|unexpected EOF|ReadFull|open \S+\/(data|index)\/\S+: no such file/i;

/** Turns restic's standard error into a message that names the cause and the remedy. */
export function explainRestic(command: string, location: string, output: string): ResticError {
  const where = displayLocation(location);
  const lines = [...new Set(output.split("\n").map((line) => line.trim()))].filter(
    (line) => line !== "" && !/^Is there a repository|^github\.com|^runtime\.|^main\.|^\S+\.(go|s):\d+$/.test(line),
  );
  const details = lines.filter((line) => line !== location).slice(-4);
  const withDetails = (text: string) =>
    new ResticError([text, ...details.map((line) => `  ${line}`)].join("\n"), output);
  if (/wrong password or no key found/.test(output)) return new ResticError(`wrong password for ${where}`, output);
  const original = new Error(output);
  const full = explainFullDisk(original, where);
  if (full !== original) return new ResticError(full.message, output);
  const hasLostConfig =
    isAbsolute(location) && existsSync(join(location, "keys")) && !existsSync(join(location, "config"));
  if (damage.test(output) || hasLostConfig) {
    return withDetails(`the repository ${where} is damaged. Use another one, or repair it with restic.`);
  }
  if (/Is there a repository at/.test(output)) return withDetails(`cannot open a repository at ${where}`);
  return withDetails(`restic ${command} failed on ${where}`);
}

interface Running {
  stdin: Writable;
  stdout: Readable;
  /** Resolves to the standard error. Rejects with a ResticError unless restic succeeds. */
  exited: Promise<string>;
  interrupt(): void;
}

/** Runs the restic program on one repository. */
export class Restic {
  constructor(readonly options: ResticOptions) {}

  /** Returns restic's standard output. If `input` fails, restic is stopped before it can save the truncated data. */
  async run(args: readonly string[], input?: Readable): Promise<string> {
    return (await this.runWithWarnings(args, input)).output;
  }

  /** Also returns restic's standard error. */
  async runWithWarnings(args: readonly string[], input?: Readable): Promise<{ output: string; warnings: string }> {
    const { stdin, stdout, exited, interrupt } = this.start(args);
    let inputError: Error | undefined;
    const onInputError = (error: Error) => {
      inputError = error;
      interrupt();
    };
    if (input?.errored) onInputError(input.errored);
    else if (input) input.once("error", onInputError).pipe(stdin);
    else stdin.end();
    let text = "";
    stdout.setEncoding("utf8").on("data", (chunk: string) => {
      text += chunk;
    });
    try {
      const warnings = await exited;
      return { output: text, warnings };
    } catch (error) {
      throw inputError ?? error;
    } finally {
      input?.destroy();
    }
  }

  /** Streams restic's standard output. The stream ends only if restic succeeds. */
  stream(args: readonly string[]): Readable {
    const { stdin, stdout, exited, interrupt } = this.start(args);
    const result = new PassThrough();
    stdin.end();
    stdout.pipe(result, { end: false });
    result.once("close", () => {
      interrupt();
      stdout.destroy();
    });
    exited.then(
      () => result.end(),
      (error: Error) => result.destroy(error),
    );
    return result;
  }

  /** The key that encrypts the data, in base64. */
  async masterKey(...options: string[]): Promise<string> {
    const output = await this.run(["cat", "masterkey", ...options]);
    return (JSON.parse(output.slice(output.indexOf("{"))) as { encrypt: string }).encrypt;
  }

  /**
   * Creates the repository if it is missing, and waits while it is locked exclusively.
   * @returns the master key, unless the repository is new
   */
  async openOrCreate(): Promise<string | undefined> {
    const { location } = this.options;
    if (isAbsolute(location) && !isRepositoryFolder(location)) {
      assertEmptyFolder(location);
    } else {
      try {
        return await retry(() => this.masterKeyUnlessLocked(), { ...lockWait, retryIf: isLocked });
      } catch (error) {
        // `restic init` would accept a folder that has lost its configuration, and add a second, unrelated key.
        if (!(error instanceof ResticError && error.isMissingRepository) || isAbsolute(location)) throw error;
      }
    }
    await this.run(["init"]);
    return undefined;
  }

  /** restic removes only the locks of processes that have exited, or have not renewed them for 30 minutes. */
  async removeStaleLocks(): Promise<void> {
    await this.run(["unlock"]);
  }

  private async masterKeyUnlessLocked(): Promise<string> {
    try {
      return await this.masterKey();
    } catch (error) {
      if (isLocked(error)) await this.removeStaleLocks();
      throw error;
    }
  }

  private start(args: readonly string[]): Running {
    const { location, password, user } = this.options;
    const env = {
      ...environmentOf(this.options),
      RESTIC_REPOSITORY: location,
      RESTIC_PASSWORD: password,
      // Retention counts days in this time zone.
      TZ: "UTC",
    };
    const child = spawn("restic", ["--no-cache", ...args], { env, cwd: "/", ...user });
    let errors = "";
    child.stderr.setEncoding("utf8").on("data", (chunk: string) => {
      errors = (errors + chunk).slice(-keptErrorCharacters);
      if (!child.killed && retriesMissingContainer.test(errors)) interrupt();
    });
    // A broken pipe means that restic has exited, and its exit reports why.
    child.stdin.on("error", () => {});
    const interrupt = () => {
      // SIGINT lets restic remove its lock.
      if (child.kill("SIGINT")) setTimeout(() => child.kill("SIGKILL"), killGraceMs).unref();
    };
    const timer = setTimeout(() => {
      errors += `\nit did not finish within ${copyTimeoutMs / 3_600_000} hours`;
      interrupt();
    }, copyTimeoutMs).unref();
    const exited = new Promise<string>((resolve, reject) => {
      child.once("error", (error) => reject(new Error(`cannot run restic: ${error.message}`)));
      child.once("close", (code, signal) => {
        clearTimeout(timer);
        if (code === 0 && !child.killed) resolve(errors);
        else reject(explainRestic(args[0] ?? "", location, signal ? `${errors}\nit was killed by ${signal}` : errors));
      });
    });
    return { stdin: child.stdin, stdout: child.stdout, exited, interrupt };
  }
}
