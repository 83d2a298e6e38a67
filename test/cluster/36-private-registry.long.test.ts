import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { waitFor } from "@drover/lib/test/wait";
import { hashSync } from "bcryptjs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { mesosPrograms } from "../../templates/cloud-init/mesos-agent";
import { type CommandResult, run, succeeded } from "./support/cli";
import { privateRegistry, stack } from "./support/environment";
import { LocalCluster } from "./support/local";
import { onMachine } from "./support/machine";

const { server, username, password } = privateRegistry;
const port = Number(server.split(":")[1]);
const auth = Buffer.from(`${username}:${password}`).toString("base64");
const slaves = ["slave-000", "slave-001"] as const;
const kinds = ["app", "pod", "job"] as const;
const scratch = mkdtempSync(join(tmpdir(), "drover-private-registry-"));
let cluster: LocalCluster;

/** Each kind has an image of its own, so that none finds another's on the slave. */
const imageOf = (kind: string, host: string = server): string => `${host}/team/${kind}:1`;

const drover = (...words: string[]): Promise<CommandResult> => run("./drover", words);
const on = (slave: string, command: string): Promise<string> => onMachine(stack, cluster.outputs, slave, command);

function deploy(definitions: object, ...flags: string[]): Promise<CommandResult> {
  writeFileSync(join(scratch, "app.json"), JSON.stringify(definitions));
  return drover("deploy", join(scratch, "app.json"), "--strict", ...flags);
}

const small = { cpus: 0.01, mem: 32 };
const app = (id: string, image: string) => ({ id, ...small, portDefinitions: [], container: { docker: { image } } });

beforeAll(async () => {
  cluster = await LocalCluster.running();
  // The image of the cluster's own registry, configured to ask for a password on every request.
  const { image } = JSON.parse((await succeeded(drover("show", "docker"))).stdout).container.docker;
  await succeeded(
    deploy({
      id: "private-registry",
      cmd: 'echo "$USERS" >/tmp/users && exec docker-registry serve /etc/docker/registry/write.yml',
      cpus: 0.05,
      mem: 128,
      env: {
        USERS: `${username}:${hashSync(password, 4)}`,
        REGISTRY_AUTH_HTPASSWD_PATH: "/tmp/users",
        REGISTRY_HTTP_ADDR: ":5000",
      },
      networks: [{ mode: "container/bridge" }],
      container: { docker: { image }, portMappings: [{ containerPort: 5000, servicePort: port }] },
      healthChecks: [{ protocol: "TCP", intervalSeconds: 1, timeoutSeconds: 5 }],
      labels: { HAPROXY_GROUP: "internal" },
    }),
  );
  const hasRoute = `bash -c 'exec 3<>/dev/tcp/127.0.0.1/${port} && printf "GET /v2/ HTTP/1.0\\r\\n\\r\\n" >&3 && head -1 <&3' || true`;
  for (const slave of slaves) await waitFor("the registry", async () => (await on(slave, hasRoute)).includes("401"));
  for (const kind of kinds) {
    // A minimal image whose program only sleeps.
    const steps = [
      `docker import --change 'ENTRYPOINT ["/hold"]' --message ${kind} ${mesosPrograms}/libexec/pod-network.tar ${imageOf(kind)}`,
      `sudo docker --config /etc/drover/registry-logins push ${imageOf(kind)}`,
      `docker rmi ${imageOf(kind)}`,
    ];
    await on(slaves[0], steps.join(" && "));
  }
});

afterAll(async () => {
  rmSync(scratch, { recursive: true });
  for (const name of ["app", "pod", "stranger", "registry"]) await drover("remove", `private-${name}`, "--yes");
  for (const slave of slaves) {
    await drover("remove", `private-${slave}`, "--job", "--yes");
    await on(slave, `docker rmi --force ${kinds.map((kind) => imageOf(kind)).join(" ")} || true`);
  }
});

it("apps, pods and jobs pull private images on every slave", async () => {
  const { output } = await succeeded(
    deploy([
      { ...app("private-app", imageOf("app")), instances: 2, constraints: [["hostname", "UNIQUE"]] },
      {
        id: "private-pod",
        containers: [{ name: "main", resources: small, image: { kind: "DOCKER", id: imageOf("pod") } }],
        scaling: { kind: "fixed", instances: 2 },
        scheduling: { placement: { constraints: [{ fieldName: "hostname", operator: "UNIQUE" }] } },
      },
      ...slaves.map((slave) => ({
        name: `private-${slave}`,
        schedule: "R1//PT24H",
        ...small,
        container: { image: imageOf("job") },
        constraints: [["machine", "EQUALS", slave]],
      })),
    ]),
  );
  for (const slave of slaves) {
    await waitFor(`the three containers on ${slave}`, async () => {
      const running = await on(slave, "docker ps --format '{{.Image}}'");
      return kinds.every((kind) => running.includes(imageOf(kind)));
    });
  }
  expect(output).not.toContain(password);
});

it("only root can read the login, and it is in no sandbox, process or log", async () => {
  const places = "/etc /run/drover-mesos /var/lib/cloud /disk/ssd/data/mesos-agent";
  // The patterns are not arguments, because sudo logs those.
  const search = `sudo grep -rlsF -D skip -f - ${places} | xargs sudo stat -c '%a %U %n'`;
  for (const slave of slaves) {
    const input = Readable.from(`${password}\n${auth}\n`);
    const files = await onMachine(stack, cluster.outputs, slave, search, { input });
    expect(files.trim()).toBe("600 root /etc/drover/registry-logins/config.json");
    const output = await on(slave, "sudo journalctl --no-pager --system | grep -v ' sudo\\['; sudo ps axeww");
    for (const secret of [password, auth]) expect(output.includes(secret)).toBe(false);
  }
});

it("the login is not sent to a registry of another name", async () => {
  const { code, output } = await deploy(
    app("private-stranger", imageOf("app", `localhost:${port}`)),
    "--timeout",
    "20",
  );
  expect([code, output]).toEqual([1, expect.stringContaining("no basic auth credentials")]);
});
