import { execFile, execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { docker, testNetwork } from "@drover/lib/test/image";
import { mesosPrograms } from "@drover/lib/test/mesos-programs";
import { freePort } from "@drover/lib/test/port";
import { waitForStatus } from "@drover/lib/test/wait";
import { hashSync } from "bcryptjs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { archiveOf } from "../plugins/drover/machine-config/archive";
import { TestExecutors } from "../services/mesos/executors/test/test-executors";
import { registryLogin } from "../templates/azure/registry-login";
import type { MachineFile } from "../templates/machine/config";

// A slave's agent and scripts, with a real registry that needs a login. A mock issues the tokens, as Azure would.

const name = "own-images";
const user = "00000000-0000-0000-0000-000000000000";
const root = mkdtempSync(join(tmpdir(), `${name}-`));
const loginProgram = join(root, "usr/local/sbin/drover-registry-login");
const run = promisify(execFile);
const denied = /no basic auth|denied|unauthorized/;

let executors: TestExecutors;
let azure: Server;
let registry: string;
let token: string;
const images: string[] = [];

/** Makes the registry accept only a new token. It rereads the file whenever that changes. */
function expireToken(next: string): void {
  token = next;
  writeFileSync(join(root, "registry/users"), `${user}:${hashSync(token, 4)}\n`);
}

const dockerConfig = () => JSON.stringify({ auths: { [registry]: { auth: btoa(`${user}:${token}`) } } });

function write(path: string, content: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), content, { mode: 0o755 });
}

/** Installs a slave's file below `root`, with the mock in place of Azure's addresses. */
function install({ path, content }: MachineFile, mock: string): void {
  const moved = content
    .replaceAll(/\/root\/\.docker|\/etc\/drover\//g, `${root}$&`)
    .replaceAll(/http:\/\/169\.254\.169\.254|https:\/\/\{server\}/g, mock);
  expect(moved).not.toContain("169.254");
  write(path, moved);
}

/** Creates an image that only the registry has. */
async function pushed(repository: string): Promise<string> {
  const image = `${registry}/${repository}`;
  images.push(image);
  write("pusher/config.json", dockerConfig());
  const program = join(await mesosPrograms(), "libexec/pod-network.tar");
  await docker("import", "--change", 'ENTRYPOINT ["/hold"]', program, image);
  await docker("--config", join(root, "pusher"), "push", "--quiet", image);
  await docker("rmi", image);
  return image;
}

function launch(id: string, image: string): Promise<void> {
  const parameters = [{ key: "label", value: `drover.test=${name}` }];
  return executors.launch(id, {
    command: { shell: false },
    container: { type: "DOCKER", docker: { image, parameters } },
  });
}

beforeAll(async () => {
  mkdirSync(join(root, "registry"));
  expireToken("first-token");
  const tag = "drover-test/executors-registry";
  await docker(
    "build",
    "--quiet",
    "--network",
    "host",
    "--tag",
    tag,
    join(__dirname, "../offline/docker-plugin/test/registry"),
  );
  // Docker allows plain HTTP to registries on loopback.
  registry = `127.0.0.1:${await freePort()}`;
  await docker(
    ...["run", "--detach", "--network", (await testNetwork()).name, "--label", `drover.test=${name}`],
    ...["--publish", `${registry}:5000`, "--volume", `${root}/registry:/auth:ro`, "--env", "REGISTRY_AUTH=htpasswd"],
    ...["--env", "REGISTRY_AUTH_HTPASSWD_REALM=test", "--env", "REGISTRY_AUTH_HTPASSWD_PATH=/auth/users", tag],
  );
  await waitForStatus(`http://${registry}/v2/`, 401);

  azure = createServer(({ url }, response) => {
    response.end(JSON.stringify(url === "/oauth2/exchange" ? { refresh_token: token } : { access_token: "identity" }));
  });
  const port = await freePort();
  azure.listen(port, "127.0.0.1");
  const wrapper = {
    path: "bin/mesos-docker",
    content: readFileSync(join(await mesosPrograms(), "libexec/mesos-docker"), "utf8"),
  };
  for (const file of [wrapper, ...(registryLogin(registry, "me", {}).files ?? [])])
    install(file, `http://127.0.0.1:${port}`);
  write("bin/systemctl", `#!/bin/sh\n[ "$*" = "start drover-registry-login.service" ] && exec ${loginProgram}\n`);
  // The timer does this at boot.
  await run(loginProgram, { env: { PATH: process.env.PATH } });
  executors = await TestExecutors.start(name, {
    MESOS_DOCKER: join(root, wrapper.path),
    PATH: `${root}/bin:${process.env.PATH}`,
  });
}, 180_000);
afterAll(async () => {
  await executors?.remove();
  azure?.close();
  await docker("rmi", "--force", ...images).catch(() => {});
  rmSync(root, { recursive: true });
});

it("a slave starts one of Drover's images that it has not fetched in advance", async () => {
  await launch("earlier", await pushed("drover/registry:0123456789ab"));
  await executors.reached("earlier", "TASK_RUNNING");
});

it("it does so after its token has expired, and the task does not get the new one", async () => {
  expireToken("second-token");
  await launch("later", await pushed("drover/chronos:0123456789ab"));
  const { data = "" } = await executors.reached("later", "TASK_RUNNING");
  expect(atob(data)).toContain("MESOS_SANDBOX");
  expect(atob(data)).not.toMatch(/second-token|\.docker/);
  expect(readdirSync(executors.sandbox("later"))).not.toContain(".docker");
});

it("tasks cannot use the machine's login for other images in that registry", async () => {
  await launch("other", await pushed("drover-team/private:1"));
  expect((await executors.reached("other", "TASK_FAILED")).message).toMatch(denied);
});

it("a machine fetches its images with the login in its new configuration", async () => {
  const image = await pushed("drover/volumes:0123456789ab");
  const fetchImages = async (files: MachineFile[]) => {
    const folder = mkdtempSync(join(root, "config-"));
    const input = await archiveOf({
      parts: [{ name: "volumes", images: [image], files }],
      serial: 1,
      neighbour: "none",
    });
    execFileSync("tar", ["-x", "-C", folder], { input });
    const env = { PATH: process.env.PATH, HOME: folder, DROVER_HAS_LOCK: "1" };
    await run(join(folder, "configure"), ["fetch-images", files.length > 0 ? "60" : "0"], { env });
  };
  await expect(fetchImages([])).rejects.toThrow(denied);
  await fetchImages([{ path: "/etc/drover/registry-logins/config.json", content: dockerConfig() }]);
  expect(await docker("image", "ls", "--quiet", image)).not.toBe("");
});
