import { existsSync, mkdirSync, readFileSync, renameSync } from "node:fs";
import { join } from "node:path";
import { type ExecError, exec } from "../../../cli/host/exec";
import { cacheDir } from "../../../cli/host/paths";
import type { Outputs } from "../../../cli/pulumi/state";
import { PublicEndpoint } from "../../cluster/support/public-endpoint";
import { until } from "../../cluster/support/until";
import { UserProject } from "../../package/support/project";
import { Checkout } from "../../upgrade/support/checkout";

export const stack = "selftest-team";

/** A release's tarball, which is packed only once on a host. */
export async function releaseTarball(commit: string): Promise<string> {
  const tarball = join(cacheDir, "releases", `drover-${commit}.tgz`);
  if (existsSync(tarball)) return tarball;
  const checkout = await Checkout.cached(commit);
  const folder = `${tarball}.partial`;
  mkdirSync(folder, { recursive: true });
  const name = await checkout.run("npm", ["pack", "--silent", "--pack-destination", folder]);
  renameSync(join(folder, name.trim()), tarball);
  await exec("rm", ["-r", folder], { timeoutMs: 60_000 });
  return tarball;
}

/** A team member's folder and shell. Every command acts on the team's environment. */
export class Member extends UserProject {
  constructor(variables: Record<string, string> = {}) {
    super();
    // Without credentials, the S3 clients would look for a cloud's metadata service.
    Object.assign(this.env, { DROVER_ENV: stack, AWS_EC2_METADATA_DISABLED: "true" }, variables);
  }

  /** @returns standard output and error */
  async do(...args: string[]): Promise<string> {
    const started = Date.now();
    const command = this.run("sh", ["-c", 'exec node_modules/.bin/drover "$@" 2>&1', "sh", ...args]);
    const output = await command.catch((error: ExecError) => {
      throw new Error(`drover ${args.join(" ")} exited with code ${error.code}:\n${error.output.slice(-8000)}`);
    });
    console.log(`drover ${args.slice(0, 2).join(" ")}: ${Math.round((Date.now() - started) / 1000)} s`);
    return output;
  }

  /** Runs a command, and kills it with all its children once it has printed something. @returns what it printed */
  async killAt(printed: RegExp, ...args: string[]): Promise<string> {
    const log = this.path("node_modules", "killed.log");
    const script = `setsid sh -c 'node_modules/.bin/drover "$@"; echo "exited with $?"' sh "$@" >${log} 2>&1 </dev/null & echo $!`;
    const group = Number(await this.run("sh", ["-c", script, "sh", ...args]));
    const read = () => readFileSync(log, "utf8");
    try {
      await until(`${printed}`, 900, async () => printed.test(read()) || /^exited with/m.test(read()) || undefined);
    } finally {
      await this.run("sh", ["-c", `kill -KILL -${group} || true`]);
    }
    if (!printed.test(read())) throw new Error(`the command ended without printing ${printed}:\n${read()}`);
    return read();
  }

  git(...args: string[]): Promise<string> {
    const identity = [
      "user.name=Test",
      "user.email=test@example.com",
      "commit.gpgsign=false",
      "core.hooksPath=/dev/null",
    ];
    return this.run("git", [...identity.flatMap((setting) => ["-c", setting]), ...args]);
  }

  async commit(message: string): Promise<void> {
    await this.git("add", "--all");
    await this.git("commit", "--quiet", "--allow-empty", "--message", message);
  }

  /** The load balancer, with the cluster's current password and certificate authority. */
  async endpoint(): Promise<PublicEndpoint> {
    const printed = await this.pulumi("stack", "output", "--json", "--show-secrets", "--stack", stack);
    return new PublicEndpoint(JSON.parse(printed.slice(printed.indexOf("{"))) as Outputs);
  }

  /** @returns the standard output of a script in an app's task */
  async inApp(app: string, script: string): Promise<string> {
    return (await this.run("node_modules/.bin/drover", ["exec", app, "--", "sh", "-c", script])).trim();
  }

  sql(statement: string): Promise<string> {
    return this.inApp("postgis", `su postgres -c 'psql -qAtc "${statement}"'`);
  }
}
