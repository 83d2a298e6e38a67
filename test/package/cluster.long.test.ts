import { cpSync, existsSync, readdirSync, renameSync } from "node:fs";
import { join } from "node:path";
import { startS3 } from "@drover/lib/test/s3";
import { expect, it, onTestFinished } from "vitest";
import { exec } from "../../cli/host/exec";
import { packageRoot } from "../../cli/host/paths";
import { baseImage } from "../../cli/images/base-image";
import { pack, UserProject } from "./support/project";

const stack = `package-${process.pid}`;
const stackFile = `stacks/Pulumi.${stack}.yaml`;
const unchanged = /Resources:\s+\d+ unchanged\s+Duration/;
const timeout = 45 * 60_000;

function userProject(): UserProject {
  const project = new UserProject();
  onTestFinished(() => project.remove());
  return project;
}

/** Creates a small cluster, and registers its removal in case the test fails. */
async function startCluster(project: UserProject, drover: (...args: string[]) => Promise<string>): Promise<void> {
  await drover("init", "--cloud", "docker", stack, "--slaves", "1");
  const more = '  drover:core: { ops100: { id: 1 } }\n  drover:readyTimeoutSeconds: "900"\n';
  project.write(stackFile, project.read(stackFile) + more);
  onTestFinished(async () => void (await drover("down", stack, "--yes")), timeout);
  expect(await drover("up", stack)).toMatch(/\+ \d+ created/);
}

async function expectNothingLeft(): Promise<void> {
  const filter = ["--quiet", "--filter", `label=drover.stack=${stack}`];
  expect(await exec("docker", ["ps", "--all", ...filter], { timeoutMs: 60_000 })).toBe("");
  expect(await exec("docker", ["volume", "ls", ...filter], { timeoutMs: 60_000 })).toBe("");
}

/** Makes a project's `docker` answer every query about the base image with another image. The host's tag is shared. */
async function useOtherBaseImage(project: UserProject): Promise<void> {
  const docker = (await project.run("sh", ["-c", "command -v docker"])).trim();
  const other = `drover-test/other-base:${process.pid}`;
  project.write(".base/Dockerfile", `FROM ${baseImage}\nLABEL drover.test=${stack}\n`);
  await project.run(docker, ["build", "--quiet", "--tag", other, ".base"]);
  onTestFinished(async () => void (await exec(docker, ["rmi", other], { timeoutMs: 60_000 })));
  const id = () => project.run("docker", ["image", "inspect", "--format", "{{.Id}}", baseImage]);
  const before = await id();
  project.write(".base/docker", `#!/bin/bash\nexec ${docker} "\${@/#${baseImage}/${other}}"\n`, 0o755);
  project.env.PATH = `${project.path(".base")}:${project.env.PATH}`;
  expect(await id()).not.toBe(before);
}

it("a tarball runs a cluster, and a second project on the same S3 backend changes nothing", { timeout }, async () => {
  const [downloads, first, second] = [userProject(), userProject(), userProject()];
  const s3 = await startS3();
  onTestFinished(() => s3.stop());
  const shared = {
    ...s3.variables,
    AWS_EC2_METADATA_DISABLED: "true",
    PULUMI_BACKEND_URL: `s3://${s3.bucket}/shop?endpoint=${s3.endpoint}&s3ForcePathStyle=true&awssdk=v1`,
    PULUMI_CONFIG_PASSPHRASE: "shared",
  };
  for (const { env } of [first, second]) Object.assign(env, shared);
  await first.install("--ignore-scripts", await pack(downloads.folder));
  await startCluster(first, (...args) => first.drover(...args));
  await first.drover("verify", stack);

  const preview = await first.pulumi("preview", "-s", stack, "--debug", "--policy-pack", "node_modules/drover/policy");
  expect(preview).toContain("✅ drover@v");
  expect(preview).toContain("debug: Registering resource");

  // A colleague's clone has the committed files only.
  for (const name of readdirSync(first.folder).filter((name) => ![".drover", "node_modules"].includes(name))) {
    cpSync(first.path(name), second.path(name), { recursive: true });
  }
  await second.install("--ignore-scripts");
  await useOtherBaseImage(second);
  expect(await second.drover("up", stack)).toMatch(unchanged);

  await second.drover("down", stack, "--yes");
  await expectNothingLeft();
});

it("a cluster moves from a checkout to a package from a git URL without changes", { timeout }, async () => {
  const [checkout, project] = [userProject(), userProject()];
  // The working tree is committed to a new repository, so that uncommitted changes are tested too.
  const list = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"];
  for (const file of (await exec("git", list, { cwd: packageRoot, timeoutMs: 60_000 })).split("\0")) {
    const source = join(packageRoot, file);
    if (file !== "" && existsSync(source)) cpSync(source, checkout.path(file), { verbatimSymlinks: true });
  }
  const identity = ["-c", "user.name=Test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false"];
  await checkout.run("git", ["init", "--quiet"]);
  await checkout.run("git", ["add", "--all"]);
  await checkout.run("git", [...identity, "commit", "--quiet", "--no-verify", "--message", "Test"]);
  project.env.npm_config_allow_git = "root";
  await project.install(`git+file://${checkout.folder}`);

  // Saves the checkout's `npm ci`. Hard links work only within one file system.
  await checkout.run("sh", [
    "-c",
    'cp -al "$0" . || cp -a --remove-destination "$0" .',
    join(packageRoot, "node_modules"),
  ]);
  let drover = (...args: string[]) => checkout.run("./drover", args);
  await startCluster(checkout, (...args) => drover(...args));

  // The steps of docs/package.md.
  cpSync(checkout.path(stackFile), project.path(stackFile));
  renameSync(checkout.path(".drover"), project.path(".drover"));
  drover = (...args) => project.drover(...args);
  checkout.remove();
  await project.drover("init");
  expect(await project.drover("up", stack)).toMatch(unchanged);
  await project.drover("verify", stack);
  await project.drover("down", stack, "--yes");
  await expectNothingLeft();
});
