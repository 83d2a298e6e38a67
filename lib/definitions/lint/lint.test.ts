import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { completeApp } from "../../marathon/model/app-definition";
import { migrateNetworking } from "../../marathon/model/app-networking";
import { appSchema } from "../../marathon/model/app-schema";
import { readDefinitions } from "../read";
import { readDefinitionFile } from "../read-file";
import { warningsIn } from "./lint";

const warningsOf = (text: string): string[] =>
  warningsIn([readDefinitions("f.yaml", text)]).map((line) => line.replace(/^f.yaml:\d+: /, ""));

const app = (fields: string): string => `{id: a, ${fields}}`;
const plain = (fields: string): string => app(`cmd: serve, ${fields}`);
const image = (container: string, fields = "", docker = "image: web"): string =>
  app(`container: {docker: {${docker}}, ${container}}, ${fields}`.replace(/, $/, ""));
const bridged = (mapping: string, fields = ""): string =>
  image(`portMappings: [{${mapping}}]`, `networks: [{mode: container/bridge}], ${fields}`);
const volume = (fields: string, more = "", name = "web"): string =>
  image(`volumes: [{${fields}}]`, more, `image: ${name}`);
const shared = (target: string, more = "", name = "web"): string =>
  volume(`containerPath: ${target}, hostPath: /mnt/gv0/a`, more, name);
const parameter = (key: string, value: string): string =>
  image("", "", `image: web, parameters: [{key: "${key}", value: "${value}"}]`);
const check = (fields: string): string => plain(`healthChecks: [{${fields}}]`);
const job = (fields: string): string => `{name: a, schedule: "@daily", ${fields}}`;
const pod = (container: string, fields = ""): string =>
  `{id: a, containers: [{name: c, resources: {}, ${container}}], ${fields}}`;
const external = "external: {name: a, provider: dvdi, options: {dvdi/driver: drover}}";

describe("names input that is dropped or cannot work", () => {
  it.each([
    [image("", "", "image: web, portMappings: [{containerPort: 80}]"), "container.docker.portMappings: is ignored"],
    [image("portMappings: [{}]", "networks: [{mode: host}]"), "container.portMappings: is ignored"],
    [bridged("containerPort: 80", "portDefinitions: [{port: 10080}]"), "portDefinitions: is ignored"],
    [bridged("containerPort: 80", "ports: [10080]"), "ports: is ignored"],
    [bridged("containerPort: 80", "requirePorts: true"), "requirePorts: is ignored"],
    [bridged("servicePort: 28080"), "container.portMappings[0]: service port 28080 stays closed"],
    [plain("ports: [8080]"), "ports[0]: service port 8080 stays closed"],
    [bridged("labels: {HAPROXY_0_VHOST: a.test}"), "container.portMappings[0].labels.HAPROXY_0_VHOST: is ignored"],
    [plain("networks: [{mode: container/bridge}]"), "networks: cannot start without an image"],
    [image("", "networks: [{name: dcos}]"), "networks: the DC/OS overlay"],
    [image("", "user: www"), "user: does not apply inside a container"],
    [image("", "tty: true"), "tty: is ignored"],
    [plain("cpus: 0"), "cpus: 0 reserves nothing"],
    [plain("mem: 2"), "mem: 2 MB is too little"],
    [plain("cpus: null"), "cpus: has no value, so the default is used"],
    [check("protocol: null"), "healthChecks[0].protocol: has no value"],
    [image("", "cmd: null"), "cmd: has no value"],
    [app('cmd: "a\\0b"'), "cmd: is cut off at its NUL character"],
    [app('cmd: "a\\r\\nb"'), "cmd: has Windows line ends"],
    [plain("labels: {HAPROXY_0_VHOSTS: a.test}"), "unknown label, ignored. Did you mean HAPROXY_0_VHOST?"],
    [plain("labels: {HAPROXY_VHOST: a.test}"), "Did you mean HAPROXY_0_VHOST?"],
    [
      plain("labels: {haproxy_group: internal}"),
      "labels.haproxy_group: unknown label, ignored. Did you mean HAPROXY_GROUP?",
    ],
    [plain("labels: {HAPROXY_0_VHOST: 'a b!'}"), "labels.HAPROXY_0_VHOST: "],
    [plain("labels: {HAPROXY_1_VHOST: a.test}"), "labels.HAPROXY_1_VHOST: there is no TCP port with the index 1"],
    [plain("labels: {HAPROXY_0_VHOST: a.test, HAPROXY_0_MODE: tcp}"), "it needs HTTP"],
    [plain("labels: {HAPROXY_0_PORT: 80}"), "labels.HAPROXY_0_PORT: service port 80 stays closed"],
    [plain("labels: {HAPROXY_0_BIND_OPTIONS: x}"), "No port is served with this label"],
    [pod("tty: true", "labels: {HAPROXY_0_VHOST: a.test}"), "there is no TCP port with the index 0"],
    [pod("endpoints: [{name: e, labels: {HAPROXY_GROUP: a}}]"), "endpoints[0].labels.HAPROXY_GROUP: is ignored here"],
    [plain("residency: {}"), "residency: is ignored"],
    [plain("secrets: {s: {source: x}}"), "secrets.s: is not used"],
    [plain("image: web"), "image: unknown field, ignored. Write container.docker.image"],
    [image("", "", "image: web, credential: {secret: x}"), "drover:registryLogins"],
    [plain('env: {"A=b": c}'), "env.A=b: a variable's name"],
    [plain("env: {LISTEN: $PORT0}"), "env.LISTEN: $PORT0 is passed on as text"],
    [app("args: [serve, --port=$PORT0]"), "args[1]: $PORT0 is passed on as text"],
    [app("cmd: “serve it”"), "cmd: starts with a typographic quote"],
    [app("cmd: sleep\u00a01"), "cmd: has a no-break space"],
    ...["Web", "Team/web", "https://hub.test/web", "web: 1", "web:", "team/"].map((name) => [
      image("", "", `image: "${name}"`),
      "is not the name of an image. Write",
    ]),
    [image("", "", 'image: "web:$TAG"'), "Fill in the placeholder"],
    [parameter("--env", "A=b"), "parameters[0]: --env is not an option of `docker create`. Write env"],
    [parameter("p", "80:80"), "p is not an option"],
    [parameter("name", "web"), "parameters[0]: is ignored"],
    [parameter("restart", "always"), "lets Docker restart"],
    [plain("uris: [file:///etc/.dockercfg]"), "uris[0]: Docker no longer reads .dockercfg. Set the login in drover:"],
    [plain("fetch: [{uri: 'https://a.test/x', destPath: .dockercfg}]"), "fetch[0]: Docker no longer reads"],
    [plain("uris: [/root/.docker/config.json]"), "saved as config.json"],
    [plain("uris: ['s3://bucket/a']"), "uris[0]: cannot be fetched"],
    [plain("uris: [run.sh]"), "uris[0]: cannot be fetched"],
    [plain("fetch: [{uri: 'http://a.test/a', destPath: /opt/a}]"), "fetch[0]: needs a file name"],
    [plain("container: {type: MESOS, volumes: [{containerPath: a, hostPath: /a}]}"), "without an image"],
    [volume(`containerPath: /a, hostPath: /a, ${external}`), "volumes[0].hostPath: is ignored"],
    [volume(`containerPath: a, persistent: {size: 1}, ${external}`), "volumes[0].persistent: is ignored"],
    [volume("containerPath: a, persistent: {size: 1, type: mount}"), "persistent.type: no slave has such a disk"],
    [volume("containerPath: /a, hostPath: data"), "volumes[0].hostPath: is an empty folder in the sandbox"],
    [volume("containerPath: /a, hostPath: ~/data"), "~/data is not expanded"],
    [volume("containerPath: /a, hostPath: '/a:/a'"), "contains a colon"],
    [volume("containerPath: /a, hostPath: /b}, {containerPath: /a, hostPath: /c"), "volumes[1]: another volume"],
    [volume(`containerPath: /a, ${external.replace("}}", ", ebs/iops: '1'}}")}`), "options.ebs/iops: is ignored"],
    [check("command: {value: ok}"), 'healthChecks[0].command: is ignored without "protocol": "COMMAND"'],
    [check("protocol: TCP, path: /health"), "healthChecks[0].path: is ignored in this TCP check"],
    [check("port: 80, portIndex: 1"), "healthChecks[0].portIndex: is ignored"],
    [check("delaySeconds: 60"), "healthChecks[0].delaySeconds: is ignored"],
    [check("timeoutSeconds: 0"), "0 fails every check"],
    [check("path: 'http://localhost/'"), "not a URL"],
    [check("protocol: MESOS_TCP}, {protocol: COMMAND, command: {value: ok}"), "healthChecks[1]: never runs"],
    [bridged("containerPort: 80", "healthChecks: [{port: 80}]"), "is the slave's port 80, not the container's"],
    [bridged("protocol: udp", "healthChecks: [{protocol: TCP}]"), "can never pass on a UDP port"],
    [`{id: g, apps: [${plain("cpus: 0")}]}`, "apps[0].cpus: 0 reserves nothing"],
    [pod("artifacts: [{uri: /a/.dockercfg}]"), "containers[0].artifacts[0]: Docker no longer reads"],
    [pod("artifacts: [{uri: /a, cache: true}]"), "artifacts[0].cache: is ignored"],
    [pod("image: {kind: DOCKER, id: Web}"), "containers[0].image.id"],
    [pod("}, {name: d, resources: {}", "environment: {A: $HOST}"), "environment.A: $HOST is passed on as text"],
    ["{name: a, command: b}", "schedule: is missing, so the job runs once, right away"],
    [job("command: b, parents: [p]"), "schedule: is ignored, because the job has parents"],
    [job("command: b, mem: 0"), "mem: 0 is replaced by the default"],
    [job("command: b, retries: null"), "retries: has no value"],
    [job("command: b, maxCompletionTime: 0.5"), "maxCompletionTime: is rounded down to 0"],
    [job("command: b, timeout: 60"), "Did you mean maxCompletionTime?"],
    [job("command: b, executorFlags: x"), "executorFlags: is ignored"],
    [job("command: b, environmentVariables: [{name: HOST, value: db}]"), "because Chronos sets HOST"],
    [job("command: b, environmentVariables: [{name: A, value: b}, {name: A, value: c}]"), "[0]: is ignored"],
    [job("cpus: 1"), "command: is missing"],
    [job("command: httpie get"), "command: is taken for a URL"],
    [job("command: echo hi, shell: false"), "command: is taken for one file name"],
    [job("command: b, arguments: ['a;b']"), "arguments[0]: loses its semicolons"],
    [job("container: {image: web, network: USER}"), "USER needs a networkName"],
    [job("container: {image: web, networkName: n}"), "container.networkName: is ignored"],
    [job("container: {image: web}, runAsUser: www"), "runAsUser: does not apply"],
    [job("container: {image: web}, uris: [/a/.dockercfg]"), "uris[0]: Docker no longer reads"],
  ])("%s", (text, warning) => {
    expect(warningsOf(text)).toEqual([expect.stringContaining(warning)]);
  });
});

describe("points to block volumes", () => {
  it.each([
    [shared("/var/lib/postgresql/data"), "container.volumes[0]: PostgreSQL"],
    [shared("/var/lib/postgresql"), "container.volumes[0]: PostgreSQL"],
    [shared("/var/lib/mysql/"), "container.volumes[0]: MySQL"],
    [shared("/data", "", "mongo:7"), "container.volumes[0]: MongoDB"],
    [shared("/data", "env: {PGDATA: /data/pg}"), "env.PGDATA: PostgreSQL"],
    [shared("/data", "env: {DATABASE_URL: 'sqlite:////data/app'}"), "env.DATABASE_URL: SQLite"],
    [shared("/data", "env: {DB: /data/app.db}"), "env.DB: SQLite"],
    [shared("/data", "cmd: mysqld --datadir=/data"), "cmd: a database"],
    [shared("/data", "args: [sqlite3, /data/app]"), "args[1]: SQLite"],
    [shared("/data", "env: {DB_TYPE: sqlite}"), "env.DB_TYPE: SQLite"],
    [app("cmd: sqlite3 /mnt/gv0/a/state"), "cmd: SQLite"],
    [parameter("volume", "/mnt/gv0/a:/var/lib/mysql"), "parameters[0]: MySQL"],
    [job("command: report /mnt/gv0/a/x.sqlite3"), "command: SQLite"],
    [
      pod(
        "image: {kind: DOCKER, id: redis}, volumeMounts: [{name: v, mountPath: /data}]",
        "volumes: [{name: v, host: /mnt/gv0/a}]",
      ),
      "containers[0].volumeMounts[0]: Redis",
    ],
  ])("%s", (text, warning) => {
    const advice = " would keep its data on the shared volume, which can corrupt it. Use a block volume";
    expect(warningsOf(text)).toEqual([expect.stringContaining(warning + advice)]);
  });
});

describe("has no warning", () => {
  it.each([
    shared("/data"),
    shared("/backup", "cmd: cp /data/app.db /backup/app.db", "postgres"),
    shared("/uploads", "env: {DB_TYPE: sqlite, DB: /data/app.db}"),
    volume("containerPath: /var/lib/mysql, hostPath: /mnt/gv0/a, mode: RO"),
    volume("containerPath: /var/lib/mysql, hostPath: /mnt/gv01"),
    volume(`containerPath: /var/lib/mysql, ${external}`),
    volume("containerPath: data, persistent: {size: 1}}, {containerPath: /var/lib/mysql, hostPath: data"),
    plain("ports: [8080], requirePorts: true"),
    plain("labels: {HAPROXY_GROUP: external, HAPROXY_0_VHOST: a.test, HAPROXY_0_PORT: 10080, team: shop}"),
    plain("uris: ['file:///etc/docker.tar.gz'], env: {A: $HOME, B: {secret: s}}, secrets: {s: {source: x}}"),
    app("args: [sh, -c, serve $PORT0]"),
    image("", "", "image: 'Hub.test:5000/a_b/c-d.e:V1@sha256:0123456789abcdef0123456789abcdef'"),
    // As Marathon 1.4 exports it.
    bridged(
      "containerPort: 80, servicePort: 10001",
      "version: v, ports: [10001], portDefinitions: [{port: 10001, name: default}], cmd: null, user: null, ipAddress: null, taskKillGracePeriodSeconds: null, healthChecks: [{protocol: TCP, path: /, port: null, delaySeconds: 15}]",
    ),
  ])("for %s, nor for what Marathon stores of it", (text) => {
    expect(warningsOf(text)).toEqual([]);
    const given = readDefinitions("f.yaml", text).definitions[0]?.value;
    const stored = completeApp("/a", migrateNetworking(appSchema.parse(given)), { role: "*" });
    expect(warningsOf(JSON.stringify(stored))).toEqual([]);
  });

  it("for the example apps", () => {
    const folder = join(__dirname, "../../../apps");
    const names = readdirSync(folder, { recursive: true, encoding: "utf8" });
    const files = names.filter((name) => /^[^/]+\/(?!install|package|tsconfig)[^/]+\.(json|yaml)$/.test(name));
    expect(files.length).toBeGreaterThan(15);
    expect(warningsIn(files.map((name) => readDefinitionFile(join(folder, name), { name })))).toEqual([]);
  });
});
