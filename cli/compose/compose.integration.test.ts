import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { convertCompose } from "@drover/lib/compose/convert";
import type { ResolvedImages } from "@drover/lib/compose/images";
import { type Rule, ruleFor, rules, Unsupported } from "@drover/lib/compose/keys";
import { type Loaded, type LoadOptions, loadCompose, loaderPath } from "@drover/lib/compose/load";
import { isCompose } from "@drover/lib/compose/sources";
import { assertVolumesKept, storageOf } from "@drover/lib/compose/volumes";
import type { Fields } from "@drover/lib/definitions/problem";
import { packageRoot } from "@drover/lib/roots";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { predict } from "../apps/complete";
import { defaultRules } from "../import/convert";
import { composeLoader } from "../steps/compose-loader";
import { runStep } from "../steps/step";
import { buildOptions } from "./images";

const scratch = mkdtempSync(join(tmpdir(), "drover-compose-"));
beforeAll(() => runStep(composeLoader), 900_000);
afterAll(() => rmSync(scratch, { recursive: true }));

type Files = Record<string, string | Buffer>;

/** Writes the project `shop`. @returns its folder */
function write(files: Files): string {
  const base = join(mkdtempSync(join(scratch, "project-")), "shop");
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(base, name)), { recursive: true });
    writeFileSync(join(base, name), content);
    if (name.endsWith(".sh")) chmodSync(join(base, name), 0o755);
  }
  return base;
}

const load = (text: string, files: Files = {}, options: Partial<LoadOptions> = {}): Loaded =>
  loadCompose({ base: write({ "compose.yaml": text, ...files }), files: ["compose.yaml"], variables: {}, ...options });

interface App extends Fields {
  env: Record<string, string>;
  labels: Record<string, string>;
  container: {
    docker: { image: string; parameters: { key: string; value: string }[] };
    portMappings: Fields[];
    volumes: Fields[];
  };
}

/** Converts a project, and checks that a Marathon with internal authentication accepts it if nothing is reported. */
function convert(text: string, files?: Files, options: Partial<LoadOptions> & { images?: ResolvedImages } = {}) {
  const { apps, findings } = convertCompose(load(text, files, options), {
    registry: "registry/",
    images: options.images,
  });
  const { errors, warnings, notes } = findings;
  const confinement = { confine_tasks: warnings.length === 0, unconfined: [], volume_users: [] };
  if (errors.length === 0)
    expect(apps.flatMap((app) => predict(app, undefined, { ...defaultRules, confinement }).errors)).toEqual([]);
  const find = (name: string) => apps.find(({ id }) => id.endsWith(`/${name}`));
  const app = (name: string) => find(name)?.value as App;
  const parameter = (name: string, wanted: string) =>
    app(name).container.docker.parameters.flatMap(({ key, value }) => (key === wanted ? value : []));
  /** The contents of the mounted files by path. */
  const mounted = (name: string) =>
    Object.fromEntries(
      Object.entries(find(name)?.secrets ?? {}).map(([key, { value }]) => [
        app(name).env[`DROVER_MOUNT_${key}`],
        value,
      ]),
    );
  return {
    ids: apps.map(({ id }) => id),
    values: apps.map(({ value }) => value),
    app,
    parameter,
    mounted,
    errors,
    warnings,
    notes,
  };
}

/** A file whose service `web` has these keys from line 4. */
const web = (...lines: string[]): string =>
  `services:\n  web:\n    image: web\n${lines.map((line) => `    ${line}\n`).join("")}`;

describe("loading", () => {
  it("merges overrides, anchors, extends and include, and substitutes variables", () => {
    const text = `
include: [parts/cache.yaml]
x-env: &env { A: "\${FROM_FILE}", B: "\${FROM_SHELL:-none}" }
services:
  web:
    extends: { file: parts/base.yaml, service: base }
    env_file: web.env
    environment: { <<: *env, PRICE: "$$5 'a' \\"b\\"", UNSET: null, discovery.type: single }
`;
    const files = {
      ".env": "FROM_FILE=file\nFROM_SHELL=file\n",
      "web.env": "C='x $y'\nA=overridden\n",
      "parts/base.yaml": "services:\n  base: { image: web, user: app }\n",
      "parts/cache.yaml": "services:\n  cache: { image: cache }\n",
      "prod.yaml": "services:\n  web: { deploy: { replicas: 3 } }\n",
    };
    const { ids, app, parameter } = convert(text, files, {
      files: ["compose.yaml", "prod.yaml"],
      variables: { FROM_SHELL: "shell" },
    });
    expect(ids).toEqual(["/shop/cache", "/shop/web"]);
    expect(app("web").env).toEqual({
      A: "file",
      B: "shell",
      C: "x $y",
      PRICE: `$5 'a' "b"`,
      "discovery.type": "single",
    });
    expect([app("web").instances, parameter("web", "user")]).toEqual([3, ["app"]]);
  });

  it("deploys a profile's services only if it is selected", () => {
    const text = `${web()}  debug:\n    image: debug\n    profiles: [tools]\n`;
    expect(convert(text)).toMatchObject({
      ids: ["/shop/web"],
      notes: expect.arrayContaining([expect.stringMatching(/^compose.yaml:6: .*profile tools/)]),
    });
    expect(convert(text, {}, { profiles: ["tools"] }).ids).toHaveLength(2);
    expect(convert(text, { ".env": "COMPOSE_PROFILES=tools" }).ids).toHaveLength(2);
  });

  it("turns names into ids, and keeps the original names for DNS", () => {
    const text =
      "services:\n  My_Db.1:\n    image: a\n    container_name: store\n    volumes: [Data:/d]\nvolumes: { Data: }";
    const { ids, app } = convert(text, {}, { projectName: "my_shop" });
    expect(ids).toEqual(["/my-shop/my-db-1"]);
    expect(app("my-db-1").labels.DROVER_NAMES).toBe("my_db.1,store");
    expect(app("my-db-1").container.volumes).toMatchObject([{ external: { name: "my-shop_data" } }]);
  });

  it.each([
    [web("prots: [80]"), /^compose.yaml:4: services.web.prots: is not a key of the Compose/],
    [web("ports:", "  - 80", "  - 80:eighty"), /^compose.yaml:6: .*eighty/],
    [web("user: a", "ports: 80"), /^compose.yaml:5: .*must be a/],
    [web("environment:", "  A: b", `  KEY: \${KEY:?set it}`), /^compose.yaml:6: .*KEY is missing a value: set it/],
    [web("user: a", "depends_on: [db]"), /^compose.yaml:5: .*undefined service "db"/],
    [web("user: a", "volumes: [data:/data]"), /^compose.yaml:5: .*undefined volume data/],
    [web("user: a", "env_file: web.env"), /^compose.yaml:5: .*web.env not found/],
    [web("user: a", "mem_limit: lots"), /^compose.yaml:5: .*lots/],
    [web("user: a", " command: b"), /^compose.yaml:[45]: invalid YAML/],
    [`${web()}include: [gone.yaml]`, /^compose.yaml:4: .*gone.yaml/],
    ["services:\n  web:\n    user: a\n", /^compose.yaml:2: .*neither an image nor a build/],
  ])("names the line of mistake %#", (text, message) => {
    expect(() => load(text)).toThrow(message);
  });

  it("names the file that a key comes from", () => {
    const files = {
      "base.yaml": "services:\n  base:\n    pid: host\n",
      "prod.yaml": "services:\n  web:\n    volumes:\n      - ./data:/data\n",
    };
    const text = web("extends: { file: base.yaml, service: base }", "volumes: [/cache]", "user: $WHO");
    const { errors, warnings } = convert(text, files, { files: ["compose.yaml", "prod.yaml"] });
    expect(errors.map((line) => line.split(": ", 2).join(" "))).toEqual([
      "base.yaml:3 services.base.pid",
      "prod.yaml:4 services.web.volumes[0]",
    ]);
    expect(warnings).toEqual([
      expect.stringMatching(/^compose.yaml:6: .*"WHO" variable is not set/),
      expect.stringMatching(/^compose.yaml:5: .*anonymous/),
    ]);
  });

  it.each([
    ["stack.yml", web(), true],
    ["compose.json", '{"services": {"web": {"image": "a"}}}', true],
    ["compose.override.yaml", "volumes:\n  data:\n", true],
    ["compose.yaml", "id: web\ncontainer:\n  volumes: []\n", false],
    ["job.yaml", "name: a\ncommand: b\nsecrets: {}\n", false],
  ])("recognizes %s by its content", (name, text, expected) => {
    expect(isCompose(name, text)).toBe(expected);
  });
});

describe("commands", () => {
  it.each([
    [[`command: sh -c 'echo "$$HOME" && x'`], [], ["sh", "-c", 'echo "$HOME" && x']],
    [["entrypoint: /run -v"], ["/run"], ["-v"]],
    [["entrypoint: [tini, --]", 'command: [a, "", b c]'], ["tini"], ["--", "a", "", "b c"]],
    [["entrypoint: []", "command: id"], [""], ["id"]],
    [[], [], undefined],
  ])("%j runs without a shell", (lines, entrypoint, args) => {
    const { app, parameter } = convert(web(...lines));
    expect([parameter("web", "entrypoint"), app("web").args, app("web").cmd]).toEqual([entrypoint, args, undefined]);
  });

  it("passes PATH and HOME in a way that internal authentication allows", () => {
    expect(convert(web("environment: [PATH=/bin, HOME=/app]")).parameter("web", "env")).toEqual([
      "HOME=/app",
      "PATH=/bin",
    ]);
  });

  const migration = `${web("depends_on: { migrate: { condition: service_completed_successfully } }")}  migrate:\n    image: tool\n    command: ["3", "a b"]\n`;

  it("a service that others wait for runs its image's entrypoint, and passes a failure on", () => {
    const images = {
      tool: { image: "tool", config: { Entrypoint: ["sh", "-c", 'echo "[$1]"; exit $0'], Cmd: ["unused"] } },
    };
    const { app, parameter } = convert(migration, {}, { images });
    expect(app("web").dependencies).toEqual(["/shop/migrate"]);
    const [program = ""] = parameter("migrate", "entrypoint");
    expect(spawnSync(program, app("migrate").args as string[], { encoding: "utf8" })).toMatchObject({
      status: 3,
      stdout: "[a b]\n",
    });
  });

  it("rejects such a service if its image cannot be inspected", () => {
    const { errors } = convert(migration, {}, { images: { tool: { image: "tool", config: null } } });
    expect(errors).toEqual([expect.stringMatching(/^compose.yaml:5: .*Add entrypoint/)]);
  });

  it("a script without restart is not repeated, or gets a warning if its image has no shell", () => {
    const withShell = (hasShell: boolean) =>
      convert(web("command: seed"), {}, { images: { web: { image: "web", config: { hasShell } } } });
    expect([withShell(true).parameter("web", "entrypoint"), withShell(true).warnings]).toEqual([["/bin/sh"], []]);
    expect([withShell(false).app("web").args, withShell(false).warnings]).toEqual([
      ["seed"],
      [expect.stringMatching(/whenever it exits/)],
    ]);
  });

  it.each(["SIGTERM", "SIGINT"] as const)(
    "a worker without restart gets its stop signal %s, and can finish",
    async (signal) => {
      const script = `process.on("${signal}", () => setTimeout(() => process.exit(7), 50)); console.log(); setInterval(() => {}, 1000)`;
      const config = { hasShell: true, Entrypoint: [process.execPath, "-e", script] };
      const { app } = convert(web("command: work"), {}, { images: { web: { image: "web", config } } });
      const child = spawn("/bin/sh", app("web").args as string[]);
      await once(child.stdout, "data");
      child.kill(signal);
      expect(await once(child, "exit")).toEqual([7, null]);
    },
  );

  it("warns that a server with restart: no is restarted", () => {
    const { app, warnings } = convert(web('restart: "no"', "ports: [80]", "entrypoint: serve"));
    expect([app("web").args, warnings]).toEqual([
      undefined,
      [expect.stringMatching(/^compose.yaml:4: .*whenever it exits/)],
    ]);
  });
});

describe("health checks", () => {
  const awaited = (...lines: string[]) =>
    `${web(...lines)}  proxy:\n    image: proxy\n    depends_on: { web: { condition: service_healthy } }\n`;
  const withCheck = (Healthcheck?: object) => ({ images: { web: { image: "web", config: { Healthcheck } } } });

  it.each([
    [
      "test: curl -f $$URL || exit 1",
      { command: { value: "curl -f $URL || exit 1" }, intervalSeconds: 30, maxConsecutiveFailures: 3 },
    ],
    [
      "test: [CMD, /check, a b], interval: 1m30s, timeout: 500ms, retries: 5",
      { command: { value: '["/check","a b"]' }, intervalSeconds: 90, timeoutSeconds: 1, gracePeriodSeconds: 450 },
    ],
    [
      "test: a, interval: 1s, timeout: 5s, start_period: 10m",
      { intervalSeconds: 1, timeoutSeconds: 5, gracePeriodSeconds: 603 },
    ],
    ["retries: 9", { command: { value: "from image" }, intervalSeconds: 2, maxConsecutiveFailures: 9 }],
  ])("converts %s", (keys, check) => {
    const { app } = convert(
      awaited(`healthcheck: { ${keys} }`),
      {},
      withCheck({ Test: ["CMD-SHELL", "from image"], Interval: 2e9 }),
    );
    expect(app("web").healthChecks).toMatchObject([check]);
  });

  it("rejects waiting for a service that has none", () => {
    expect(convert(awaited(), {}, withCheck()).errors).toEqual([
      expect.stringMatching(/^compose.yaml:2: .*no health check/),
    ]);
  });
});

describe("ports", () => {
  it.each([
    ["postgres:17", "5432:5432"],
    [`bitnami/redis@sha256:${"0".repeat(64)}`, "7000:7000"],
    ["registry.example:5000/mirror/mongo:8", "80:80"],
    ["own-database", "15432:5432"],
    ["adminer", "8080:8080"],
    ["admin", "127.0.0.1:8080:80"],
  ])("%s with %s is not published", (image, port) => {
    const { app, notes } = convert(`services:\n  db:\n    image: ${image}\n    ports: ["${port}"]\n`);
    expect([app("db").container.portMappings, app("db").labels.HAPROXY_GROUP]).toEqual([[], "internal"]);
    expect(notes[0]).toMatch(/^compose.yaml:4: .*not published/);
  });

  it("publishes a database on request", () => {
    expect(
      convert(web("ports: [5432]", "labels: { HAPROXY_GROUP: external }")).app("web").container.portMappings,
    ).toHaveLength(1);
  });

  it("publishing a broker on request gives the host name to its web page, and keeps a debugger private", () => {
    const { app } = convert(web("ports: [9229, 5672, 15672]", "labels: { HAPROXY_GROUP: external }"));
    expect(app("web").container.portMappings.map(({ containerPort }) => containerPort)).toEqual([15672, 5672]);
  });

  it("a private port with app_protocol: http is proxied as HTTP, inside the cluster only", () => {
    const app = convert(web("ports: [{ target: 81, host_ip: 127.0.0.1, app_protocol: http }, 80]")).app("web");
    expect(app.container.portMappings.map(({ containerPort }) => containerPort)).toEqual([80, 81]);
    expect(app.labels).toMatchObject({ HAPROXY_1_MODE: "http", HAPROXY_1_GROUP: "internal" });
  });

  it("gives the host name to the web port, and reports the others", () => {
    const { app, warnings } = convert(web("expose: [9000]", "ports:", "  - 2222:22", "  - 80:3000", "  - 53:53/udp"));
    expect(app("web").container.portMappings.map(({ containerPort }) => containerPort)).toEqual([3000, 22]);
    expect(app("web").labels).toMatchObject({ HAPROXY_GROUP: "external", DROVER_SUBDOMAIN: "shop-web" });
    expect(warnings).toEqual([
      expect.stringMatching(/^compose.yaml:8: .*UDP/),
      expect.stringMatching(/^compose.yaml:6: .*no host name/),
    ]);
  });
});

describe("volumes and files", () => {
  const withVolume = (lines: string[], volume = "") =>
    convert(`${web("volumes: [data:/data]", ...lines)}volumes:\n  data: { ${volume} }`);
  const folder = [{ containerPath: "/data", hostPath: "/mnt/gv0/shop_data", mode: "RW" }];

  it("a volume is a block volume for one instance, and a shared folder otherwise", () => {
    expect(withVolume([]).app("web").container.volumes).toMatchObject([{ external: { name: "shop_data" } }]);
    expect(withVolume(["scale: 2"]).app("web")).toMatchObject({
      container: { volumes: folder },
      env: { DROVER_SEED_VOLUMES: "/data" },
    });
    expect(withVolume([], "labels: { drover.kind: shared }").app("web").container.volumes).toEqual(folder);
    const two = convert(
      `${web("volumes: [data:/data]")}  worker: { image: a, volumes: ["data:/in:ro"] }\nvolumes: { data: }`,
    );
    expect(two.values).toMatchObject([
      { container: { volumes: folder } },
      { container: { volumes: [{ mode: "RO" }] } },
    ]);
  });

  it("a single writer of a shared folder stops before its successor starts", () => {
    const app = withVolume([], "labels: { drover.kind: shared }").app("web");
    expect(app).toMatchObject({
      upgradeStrategy: { maximumOverCapacity: 0 },
      labels: { MARATHON_SINGLE_INSTANCE_APP: "true" },
    });
    expect(withVolume(["scale: 2"]).app("web").upgradeStrategy).toBeUndefined();
  });

  it("keeps variables that look like passwords out of the definition", () => {
    const names = ["POSTGRES_PASSWORD", "DB_PASS", "API_KEY", "jwt.secret"].map((name) => `${name}=hidden`);
    const plain = {
      DB_PASSWORD_FILE: "/run/a",
      MYSQL_ALLOW_EMPTY_PASSWORD: "yes",
      KEYBOARD: "us",
      HOME_URL: "http://a:80/@b",
    };
    const lines = [...names, "URL=postgres://u:hidden@db/a", ...Object.entries(plain).map((each) => each.join("="))];
    expect(convert(web("env_file: web.env"), { "web.env": lines.join("\n") }).app("web").env).toEqual(plain);
  });

  it("a volume cannot change its kind while the project runs", () => {
    const [block, shared] = [storageOf(withVolume([]).values), storageOf(withVolume(["scale: 2"]).values)];
    expect(() => assertVolumesKept(block, shared)).toThrow("shop_data is a block volume");
    expect(() => assertVolumesKept(shared, block)).toThrow("drover.kind: shared");
    expect(() => assertVolumesKept(shared, storageOf(withVolume(["scale: 3"]).values))).not.toThrow();
  });

  it("warns about a database on a shared folder, or without a volume", () => {
    const text =
      "services:\n  db:\n    image: mysql\n    scale: 2\n    volumes: [data:/var/lib/mysql]\n  cache:\n    image: redis\n  seed: { image: mysql, command: mysql, depends_on: [db], restart: always }\nvolumes: { data: }";
    expect(convert(text).warnings).toEqual([
      expect.stringMatching(/^compose.yaml:7: .*data is lost/),
      expect.stringMatching(/^compose.yaml:5: .*MySQL would keep/),
    ]);
  });

  it("keeps secrets, configs and mounted files out of the definition", () => {
    const lines = [
      "secrets: [db-password, { source: token, target: /etc/db_password }]",
      "configs: [motd]",
      "volumes: [./run.sh:/run.sh:ro, ./conf:/etc/conf:ro]",
    ];
    const text = `${web(...lines)}secrets:\n  db-password: { file: pw.txt }\n  token: { environment: TOKEN }\nconfigs:\n  motd: { content: hidden 3 }`;
    const files = {
      "pw.txt": "hidden 1\n",
      ".env": "TOKEN='hidden $2'",
      "run.sh": "hidden 4",
      "conf/a/b.ini": "hidden ü",
    };
    const { mounted, values, warnings } = convert(text, files);
    expect(mounted("web")).toEqual({
      "/run/secrets/db-password": "hidden 1\n",
      "/etc/db_password": "hidden $2",
      "/motd": "hidden 3",
      "/run.sh:x": "hidden 4",
      "/etc/conf/a/b.ini": "hidden ü",
    });
    expect([JSON.stringify(values).includes("hidden"), warnings]).toEqual([false, []]);
  });

  it.each([
    ["./data:/data", /named volume/],
    ["./missing:/data:ro", /do not have missing/],
    ["./empty.json:/state.json", /named volume/],
    ["./binary:/key:ro", /not UTF-8/],
    ["./large:/large:ro", /larger than 100 KB/],
    ["/var/run/docker.sock:/var/run/docker.sock", /Docker socket/],
    ["/etc/passwd:/etc/passwd:ro", /any slave/],
  ])("rejects the bind mount %s", (mount, reason) => {
    const files = { "data/a": "", "empty.json": "", binary: Buffer.from([0xff]), large: "a".repeat(200_000) };
    const { errors } = convert(web("volumes:", "  - /data/cache", `  - ${mount}`), files);
    expect(errors).toEqual([expect.stringMatching(/^compose.yaml:6: /)]);
    expect(errors[0]).toMatch(reason);
  });

  it("leaves out a mount of the sources only if the built stage has them at that path", () => {
    const files = { Dockerfile: "FROM a AS base\nWORKDIR /code\nFROM base AS app\nCOPY --chown=1 . .\n", "data/a": "" };
    const errors = (target: string, mount: string) =>
      convert(web(`build: { target: ${target} }`, `volumes: ["${mount}"]`), files).errors.length;
    expect([
      errors("app", ".:/code"),
      errors("base", ".:/code"),
      errors("app", ".:/src"),
      errors("app", "./data:/code/data"),
    ]).toEqual([0, 1, 1, 1]);
  });

  it.each([
    ["{ file: gone.txt }", /no file gone.txt/],
    ["{ environment: UNSET }", /UNSET is not set/],
    ["{ external: true }", /file or environment/],
  ])("rejects the secret %s", (source, reason) => {
    const { errors } = convert(`${web("secrets: [key]")}secrets:\n  key: ${source}`);
    expect(errors).toEqual([expect.stringMatching(/^compose.yaml:6: /)]);
    expect(errors[0]).toMatch(reason);
  });
});

it.each([
  [[], { cpus: 0.1, mem: 128, resourceLimits: { mem: 2048 } }],
  [["mem_limit: 64m", "cpus: 0.05"], { cpus: 0.05, mem: 64, resourceLimits: { cpus: 0.05, mem: 64 } }],
  [["mem_reservation: 4g"], { mem: 4096, resourceLimits: { mem: 4096 } }],
  [
    ["deploy: { resources: { limits: { cpus: '2', memory: 1.5G }, reservations: { cpus: '0.3', memory: 100M } } }"],
    { cpus: 0.3, mem: 100, resourceLimits: { cpus: 2, mem: 1536 } },
  ],
])("converts the limits %j", (lines, fields) => {
  expect(convert(web(...lines)).app("web")).toMatchObject(fields);
});

it("services that name the same built image share it", () => {
  const { values } = convert(`${web("build: .")}  worker: { image: web }`, { Dockerfile: "FROM a" });
  expect(values).toMatchObject(Array(2).fill({ container: { docker: { image: "registry/shop/web:latest" } } }));
});

describe("the specification", () => {
  interface Schema {
    $ref?: string;
    items?: Schema;
    properties?: Record<string, Schema>;
    patternProperties?: Record<string, Schema>;
    oneOf?: Schema[];
    anyOf?: Schema[];
    allOf?: Schema[];
  }

  /** The keys of the schema, each with its rule. Those below a reported key are omitted. */
  function keysOfSchema(): Map<string, Rule | undefined> {
    const root = JSON.parse(execFileSync(loaderPath(), ["schema"], { encoding: "utf8" }));
    const found = new Map<string, Rule | undefined>();
    const visit = (schema: Schema, rule: Rule | undefined, path: string): void => {
      if (rule instanceof Unsupported) return;
      const { $ref, items = [], oneOf = [], anyOf = [], allOf = [], properties = {}, patternProperties = {} } = schema;
      const referred =
        $ref
          ?.split("/")
          .slice(1)
          .reduce((node, key) => node[key], root) ?? [];
      for (const each of [referred, items, oneOf, anyOf, allOf].flat()) visit(each, rule, path);
      const below = (key: string) => (rule === true || rule === undefined ? undefined : ruleFor(rule, key));
      for (const [pattern, each] of Object.entries(patternProperties))
        if (pattern !== "^x-") visit(each, below("*"), `${path}.*`);
      for (const [key, each] of Object.entries(properties)) {
        found.set(`${path}.${key}`, below(key));
        visit(each, below(key), `${path}.${key}`);
      }
    };
    visit(root, rules, "");
    return found;
  }

  it("has no key without a rule", () => {
    const keys = keysOfSchema();
    expect(keys.size).toBeGreaterThan(200);
    expect([...keys].flatMap(([key, rule]) => (rule ? [] : key))).toEqual([]);
  });

  it("has no key that counts as converted, but changes nothing", () => {
    const text = readFileSync(join(__dirname, "test", "every-key.yaml"), "utf8");
    const loaded = load(text, { "web/Other": "FROM a", "a.txt": "a" }, { variables: { TOKEN: "t" } });
    const result = (): string => {
      try {
        const { apps, findings } = convertCompose(loaded, { registry: "" });
        const builds = Object.values(loaded.project.services).map(({ build }) => build && buildOptions(loaded, build));
        return JSON.stringify([apps, builds, findings.errors, findings.warnings, findings.notes]);
      } catch {
        return "";
      }
    };
    const whole = result();
    expect(whole).not.toBe("");
    const effective = new Set<string>();
    const visit = (value: unknown, rule: Rule | undefined, path: string): void => {
      if (typeof value !== "object" || value === null || typeof rule !== "object" || rule instanceof Unsupported)
        return;
      if (Array.isArray(value)) {
        for (const item of value) visit(item, rule, path);
        return;
      }
      for (const [key, inner] of Object.entries(value)) {
        const name = `${path}.${"*" in rule ? "*" : key}`;
        const keys = Object.entries(value);
        delete (value as Fields)[key];
        if (result() !== whole) effective.add(name);
        // Restores the order too.
        for (const [each, kept] of keys) {
          delete (value as Fields)[each];
          Object.assign(value, { [each]: kept });
        }
        visit(inner, ruleFor(rule, key), name);
      }
    };
    visit(loaded.project, rules, "");
    const resolvedByLoader = /^\.(version|include)|\.(extends|env_file|label_file|profiles|required)\b/;
    // Only Docker's own objects need these.
    const meaningless =
      /^\.(networks|secrets|configs)\.\*\.name$|\.ports\.(published|mode)$|\.bind\.create_host_path$|\.external\.name$/;
    const converted = [...keysOfSchema()].flatMap(([key, rule]) => (rule === true ? key : []));
    expect(
      converted.filter((key) => !effective.has(key) && !resolvedByLoader.test(key) && !meaningless.test(key)),
    ).toEqual([]);
  });

  it("reports an unsupported key with its line, as an error only if the app would behave wrongly", () => {
    const { errors, warnings } = convert(web("logging: { driver: syslog }", "volumes_from: [container:a]", "x-own: 1"));
    expect(errors).toEqual([expect.stringMatching(/^compose.yaml:5: services.web.volumes_from: .*named volume/)]);
    expect(warnings).toEqual([expect.stringMatching(/^compose.yaml:4: services.web.logging: is ignored.*drover logs/)]);
  });
});

it("drover import writes definitions without the secrets' values, and sets unsupported ones aside", () => {
  const text = `${web("secrets: [key]")}  admin: { image: a, pid: host }\nsecrets:\n  key: { file: key.txt }`;
  const override = "services:\n  web: { scale: 2 }";
  const cwd = write({ "compose.yaml": text, "compose.override.yaml": override, "key.txt": "hidden" });
  const env = { ...process.env, DOCKER_HOST: "unix:///nonexistent" };
  const { status, stdout } = spawnSync(join(packageRoot, "drover"), ["import", "compose.yaml"], {
    cwd,
    env,
    encoding: "utf8",
  });
  expect(stdout).toMatch(
    /^app shop\/admin: unsupported.*\n {2}error: compose.yaml:5: .*\napp shop\/web: needs review.*\n.*drover secrets seal prints for key.txt/,
  );
  expect([status, readdirSync(join(cwd, "imported"))]).toEqual([1, ["shop_web.json", "unsupported"]]);
  const written = readFileSync(join(cwd, "imported", "shop_web.json"), "utf8");
  expect([JSON.parse(written).instances, (written + stdout).includes("hidden")]).toEqual([2, false]);
});
