import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { docker, testNetwork } from "@drover/lib/test/image";
import { mesosPrograms } from "@drover/lib/test/mesos-programs";
import { freePort } from "@drover/lib/test/port";
import { waitForStatus } from "@drover/lib/test/wait";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type TaskOptions, TestExecutors } from "./test/test-executors";

const NAME = "executors-registry";
/** The htpasswd entry for `user:secret`. */
const ENTRY = "user:$2b$04$NZg7keD0DLVTwnItxEDw8eY7Cw/7TbdkYroKKVJy6RrBrNMfpqbre";

let executors: TestExecutors;
let scratch: string;
let image: string;
/** The registry's container. */
let registry: string;

beforeAll(async () => {
  scratch = mkdtempSync(join(tmpdir(), `${NAME}-`));
  const tag = `drover-test/${NAME}`;
  const folder = join(__dirname, "../../../offline/docker-plugin/test/registry");
  await docker("build", "--quiet", "--network", "host", "--tag", tag, folder);
  writeFileSync(join(scratch, "users"), ENTRY);
  // Docker allows plain HTTP to registries on loopback.
  const address = `127.0.0.1:${await freePort()}`;
  const settings = [
    "REGISTRY_AUTH=htpasswd",
    "REGISTRY_AUTH_HTPASSWD_REALM=test",
    "REGISTRY_AUTH_HTPASSWD_PATH=/users",
  ];
  registry = await docker(
    ...[
      "run",
      "--detach",
      "--network",
      (await testNetwork()).name,
      "--label",
      `drover.test=${NAME}`,
      "--publish",
      `${address}:5000`,
    ],
    ...["--volume", `${scratch}/users:/users:ro`, ...settings.flatMap((setting) => ["--env", setting]), tag],
  );
  await waitForStatus(`http://${address}/v2/`, 401);

  const auths = { [address]: { auth: Buffer.from("user:secret").toString("base64") } };
  mkdirSync(join(scratch, ".docker"));
  writeFileSync(join(scratch, ".docker/config.json"), JSON.stringify({ auths }));
  execFileSync("tar", ["-C", scratch, "-czf", join(scratch, "docker.tar.gz"), ".docker"]);
  image = `${address}/team/private:1`;
  // The pause image is the smallest one available.
  const program = join(await mesosPrograms(), "libexec/pod-network.tar");
  await docker("import", "--change", 'ENTRYPOINT ["/hold"]', program, image);
  await docker("--config", join(scratch, ".docker"), "push", "--quiet", image);
  await docker("rmi", image);
  executors = await TestExecutors.start(NAME);
}, 180_000);
afterAll(async () => {
  await executors?.remove();
  await docker("rmi", "--force", image);
  rmSync(scratch, { recursive: true });
});

function app(uris: string[], force_pull_image = true): TaskOptions {
  const parameters = [{ key: "label", value: `drover.test=${NAME}` }];
  const command = { shell: false, uris: uris.map((value) => ({ value })) };
  return { command, container: { type: "DOCKER", docker: { image, force_pull_image, parameters } } };
}

function podTask(uris: string[], cached = false): TaskOptions {
  const mesos = { image: { type: "DOCKER" as const, docker: { name: image }, cached } };
  return { command: { shell: false, uris: uris.map((value) => ({ value })) }, container: { type: "MESOS", mesos } };
}

it("a private image needs credentials, which come with a task's URIs", async () => {
  const denied = /no basic auth|denied|unauthorized/;
  await executors.launch("anonymous", app([]));
  await executors.launchPod("anonymous-pod", { unknown: podTask([]) });
  for (const id of ["anonymous", "unknown"])
    expect((await executors.reached(id, "TASK_FAILED")).message).toMatch(denied);
  const archive = [join(scratch, "docker.tar.gz")];
  await executors.launch("known", app(archive));
  await executors.launchPod("authorized-pod", { authorized: podTask(archive) });
  for (const id of ["known", "authorized"]) await executors.reached(id, "TASK_RUNNING");
});

it("a cached image starts while the registry is down, unless a pull is forced", async () => {
  await docker("rm", "--force", registry);
  await executors.launch("again", app([], false));
  await executors.launchPod("others", { another: podTask([], true) });
  for (const id of ["again", "another"]) await executors.reached(id, "TASK_RUNNING");
  await executors.launch("forced", app([]));
  await executors.reached("forced", "TASK_FAILED");
});
