import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { root } from "../../cli/system/paths";
import { run, succeeded } from "./support/cli";
import { docker } from "./support/engine";
import { stack } from "./support/environment";
import { LocalCluster } from "./support/local";

/** A page's code blocks, as a reader would copy them, with the test cluster's address and name in place of `local`'s. */
function blocksOf(page: string): string[] {
  const text = readFileSync(join(root, page), "utf8")
    .replaceAll("drover.localhost:8443", `${stack}.drover.localhost:8453`)
    .replaceAll("-s local", `-s ${stack}`);
  const blocks = text.match(/(?<=\n\n) {4}\S.*\n( {4}.*\n|\n)*/g) ?? [];
  return blocks.map((block) => block.replace(/^ {4}/gm, ""));
}

afterAll(async () => {
  rmSync(join(root, "hello.json"), { force: true });
  await run("./drover", ["remove", "hello", "--yes"]);
});

it("the README's five minutes, typed literally, lead to an app of one's own", async () => {
  const [commands = ""] = blocksOf("README.md");
  expect(commands).toMatch(/^npm run up .*\n[\s\S]*drover deploy/);
  const { stdout, seconds } = await succeeded(run("bash", ["-e", "-c", commands]));
  console.log(`the README's five minutes, with a cluster that is there: ${seconds.toFixed(1)} s`);
  expect(stdout).toContain("\nhttps://hello.selftest.drover.localhost:8453\nHello from 10.76.0.2");
  expect(stdout).toMatch(/^slave-\d+\/[0-9a-f]{4} \| .*GET \/ /m);
});

it("so do the commands of docs/first-app.md", async () => {
  await LocalCluster.withDemo();
  const [definition = "", ...commands] = blocksOf("docs/first-app.md");
  writeFileSync(join(root, "hello.json"), definition);
  // Fails where somebody has such a folder, which then stays.
  mkdirSync(join(root, "web"));
  onTestFinished(async () => {
    for (const made of ["web", "ca.pem"]) rmSync(join(root, made), { recursive: true, force: true });
    const repository = "/var/lib/registry/docker/registry/v2/repositories/web";
    await succeeded(run("./drover", ["exec", "docker", "--", "rm", "-rf", repository]));
    await docker("rmi", "docker.marathon.mesos:5000/web");
  });
  writeFileSync(join(root, "web/Dockerfile"), "FROM scratch\nCOPY Dockerfile /\n");
  const { stdout } = await succeeded(run("bash", ["-e", "-o", "pipefail", "-c", commands.join("")]));
  expect(stdout).toContain("https://hello.selftest.drover.localhost:8453\ndocker.marathon.mesos:5000/web@sha256:");
  // Marathon has taken password and definition: the app is there since the tests before.
  expect(stdout).toContain("[/demo-nginx] already exists");
  expect(stdout).toContain("Served by");
});
