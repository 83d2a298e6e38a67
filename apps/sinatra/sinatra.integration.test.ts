import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { docker, testNetwork } from "@drover/lib/test/image";
import { freePort } from "@drover/lib/test/port";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, beforeAll, expect, it } from "vitest";

const image = "drover-test/sinatra";
const folder = mkdtempSync(join(tmpdir(), "sinatra-test-"));
const repository = join(folder, "web");
let server: ChildProcess;
let container = "";

function commit(): void {
  const author = ["-c", "user.name=test", "-c", "user.email=test@example.org"];
  execFileSync("git", ["add", "."], { cwd: repository });
  execFileSync("git", [...author, "commit", "--quiet", "-m", "A page"], { cwd: repository });
}

beforeAll(async () => {
  await docker("build", "--quiet", "--network", "host", "--tag", image, __dirname);
  cpSync(join(__dirname, "example"), repository, { recursive: true });
  execFileSync("git", ["init", "--quiet", "-b", "live"], { cwd: repository });
  commit();
  const { name, host } = await testNetwork();
  const port = await freePort();
  server = spawn("git", ["daemon", "--export-all", `--base-path=${folder}`, `--listen=${host}`, `--port=${port}`]);
  const settings = ["--env", `GIT_URL=git://${host}:${port}/web`, "--env", "GIT_BRANCH=live"];
  container = await docker("run", "--detach", "--label", "drover.test=sinatra", "--network", name, ...settings, image);
}, 240_000);

afterAll(async () => {
  if (container) await docker("rm", "--force", container);
  server?.kill();
  rmSync(folder, { recursive: true });
});

const page = (text: string) =>
  waitFor(
    `the page ${text}`,
    async () => {
      const address = await docker(
        "inspect",
        "--format",
        "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}",
        container,
      );
      return (await (await fetch(`http://${address}/`)).text()).includes(text);
    },
    20_000,
  );

it("the branch's newest commit is served after each start", async () => {
  expect(await page("Hello from Sinatra")).toBe(true);
  const app = join(repository, "app.rb");
  writeFileSync(app, readFileSync(app, "utf8").replace("Hello", "News"));
  commit();
  await docker("restart", container);
  expect(await page("News from Sinatra")).toBe(true);
}, 60_000);
