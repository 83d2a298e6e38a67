import { cpSync, existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { exec } from "../../cli/host/exec";
import { packageRoot } from "../../cli/host/paths";
import { baseImage } from "../../cli/images/base-image";
import { pack, UserProject } from "./support/project";

const stack = `package-${process.pid}`;
const timeout = 45 * 60_000;

function userProject(): UserProject {
  const project = new UserProject();
  onTestFinished(() => project.remove());
  return project;
}

/** Creates a project with a small cluster, and verifies it. Registers the cluster's removal in case the test fails. */
async function startCluster(project: UserProject): Promise<void> {
  await project.drover("init", "--cloud", "docker", stack, "--slaves", "1");
  const file = `stacks/Pulumi.${stack}.yaml`;
  project.write(
    file,
    `${project.read(file)}  drover:core: { ops100: { id: 1 } }\n  drover:readyTimeoutSeconds: "900"\n`,
  );
  onTestFinished(async () => void (await project.drover("down", stack, "--yes")), timeout);
  expect(await project.drover("up", stack)).toMatch(/\+ \d+ created/);
  await project.drover("verify", stack);
}

async function expectNothingLeft(): Promise<void> {
  const filter = ["--quiet", "--filter", `label=drover.stack=${stack}`];
  expect(await exec("docker", ["ps", "--all", ...filter], { limitMs: 60_000 })).toBe("");
  expect(await exec("docker", ["volume", "ls", ...filter], { limitMs: 60_000 })).toBe("");
}

/** Makes a project's `docker` answer every query about the base image with another image. The host's tag is shared. */
async function useOtherBaseImage(project: UserProject): Promise<void> {
  const docker = (await project.run("sh", ["-c", "command -v docker"])).trim();
  const other = `drover-test/other-base:${process.pid}`;
  project.write(".base/Dockerfile", `FROM ${baseImage}\nLABEL drover.test=${stack}\n`);
  await project.run(docker, ["build", "--quiet", "--tag", other, ".base"]);
  onTestFinished(async () => void (await exec(docker, ["rmi", other], { limitMs: 60_000 })));
  const id = () => project.run("docker", ["image", "inspect", "--format", "{{.Id}}", baseImage]);
  const before = await id();
  project.write(".base/docker", `#!/bin/bash\nexec ${docker} "\${@/#${baseImage}/${other}}"\n`, 0o755);
  project.env.PATH = `${project.path(".base")}:${project.env.PATH}`;
  expect(await id()).not.toBe(before);
}

it("a tarball runs a cluster, and a second project on the same backend changes nothing", { timeout }, async () => {
  const [downloads, first, second] = [userProject(), userProject(), userProject()];
  const shared = { PULUMI_BACKEND_URL: `file://${downloads.folder}`, PULUMI_CONFIG_PASSPHRASE: "shared" };
  for (const { env } of [first, second]) Object.assign(env, shared);
  await first.install("--ignore-scripts", await pack(downloads.folder));
  await startCluster(first);

  const preview = await first.pulumi("preview", "-s", stack, "--debug", "--policy-pack", "node_modules/drover/policy");
  expect(preview).toContain("✅ drover@v");
  expect(preview).toContain("debug: Registering resource");

  // A colleague's clone has the committed files only.
  for (const name of readdirSync(first.folder).filter((name) => ![".drover", "node_modules"].includes(name))) {
    cpSync(first.path(name), second.path(name), { recursive: true });
  }
  await second.install("--ignore-scripts");
  await useOtherBaseImage(second);
  expect(await second.drover("up", stack)).toMatch(/Resources:\s+\d+ unchanged\s+Duration/);

  await second.drover("down", stack, "--yes");
  await expectNothingLeft();
});

it("a git URL runs a cluster", { timeout }, async () => {
  const [repository, project] = [userProject(), userProject()];
  // The working tree is committed to a new repository, so that uncommitted changes are tested too.
  const list = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"];
  for (const file of (await exec("git", list, { cwd: packageRoot, limitMs: 60_000 })).split("\0")) {
    const source = join(packageRoot, file);
    if (file !== "" && existsSync(source)) cpSync(source, repository.path(file), { verbatimSymlinks: true });
  }
  const identity = ["-c", "user.name=Test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false"];
  await repository.run("git", ["init", "--quiet"]);
  await repository.run("git", ["add", "--all"]);
  await repository.run("git", [...identity, "commit", "--quiet", "--no-verify", "--message", "Test"]);
  project.env.npm_config_allow_git = "root";
  await project.install(`git+file://${repository.folder}`);
  rmSync(repository.folder, { recursive: true });

  await startCluster(project);
  await project.drover("down", stack, "--yes");
  await expectNothingLeft();
});
