import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CLIENTS_TABLE } from "@drover/lib/haproxy";
import type { App, HealthCheck } from "@drover/lib/marathon/types";
import { deploymentLabels, unsupportedLabels } from "@drover/lib/routing/other-labels";
import { portLabels } from "@drover/lib/routing/port-labels";
import { buildTestImage, docker } from "@drover/lib/test/image";
import fc from "fast-check";
import { afterAll, beforeAll, expect, it } from "vitest";
import { anyApp } from "../test/any-app";
import { testApp } from "../test/marathon";
import { readApp } from "./read-app";
import { render } from "./render";
import { routeTable } from "./route-table";

const httpCheck = {
  ...{ protocol: "HTTP", path: "/health", portIndex: 0, gracePeriodSeconds: 10, intervalSeconds: 20 },
  ...{ timeoutSeconds: 5, maxConsecutiveFailures: 3 },
} as HealthCheck;
const options = { domain: "c.example", serves: () => true, addressOf: () => undefined, wasUsable: () => true };
const read = (labels: Record<string, string>, changes: Partial<App> = {}) =>
  readApp(testApp("/web", 10_001, ["10.0.0.1:31001"], { labels, ...changes }), options);
const sections = (app: ReturnType<typeof read>) => (app.routes ? render(app.routes).sections : "");

const head =
  "global\n  user haproxy\n  log stdout format raw local0\ndefaults\n  mode http\n  log global\n  timeout connect 1s\n  timeout client 1m\n  timeout server 1m\n";
let dir: string;
let haproxy: string;
beforeAll(async () => {
  dir = await mkdtemp(join(tmpdir(), "labels-"));
  const image = await buildTestImage("haproxy");
  haproxy = await docker("run", "--detach", "--label", "drover.test=edge", "-v", `${dir}:/t:ro`, image, "sleep", "600");
}, 120_000);
afterAll(async () => {
  await docker("rm", "--force", haproxy);
  await rm(dir, { recursive: true });
});

/** Runs the real `haproxy -c`. By default, warnings count as errors. */
async function check(config: string, flags = ["-dW"]): Promise<string> {
  await writeFile(join(dir, "haproxy.cfg"), head + config + CLIENTS_TABLE);
  return docker("exec", haproxy, "haproxy", "-c", "-V", ...flags, "-f", "/t/haproxy.cfg");
}

/** Labels as found in public app definitions, and the configuration that they must produce. */
const written: [labels: Record<string, string>, expected: string[]][] = [
  [
    {
      HAPROXY_0_BACKEND_HTTP_OPTIONS:
        "  option forwardfor\n  no option http-keep-alive\n  http-request set-header X-Forwarded-Port %[dst_port]\n  http-request add-header X-Forwarded-Proto https if { ssl_fc }\n",
    },
    [
      "no option http-keep-alive #",
      "http-request set-header X-Forwarded-Proto https if { ssl_fc } # HAPROXY_0_BACKEND",
    ],
  ],
  [
    { HAPROXY_0_BACKEND_HTTP_OPTIONS: "rspadd Access-Control-Allow-Methods:\\ GET,\\ POST\n" },
    ['http-response add-header Access-Control-Allow-Methods "GET, POST"'],
  ],
  [
    {
      HAPROXY_0_BACKEND_HEAD:
        "\nbackend {backend}\n  balance {balance}\n  mode {mode}\n  timeout server 30m\n  timeout client 30m\n",
    },
    ["  timeout server 30m #", "  timeout client 30m\n"],
  ],
  [
    {
      HAPROXY_0_BACKEND_HTTP_HEALTHCHECK_OPTIONS:
        "  option  httpchk GET {healthCheckPath} HTTP/1.1\\r\\nHost:\\ www\n  timeout check {healthCheckTimeoutSeconds}s\n",
      HAPROXY_0_BACKEND_SERVER_HTTP_HEALTHCHECK_OPTIONS:
        "  check inter {healthCheckIntervalSeconds}s fall {healthCheckFalls}{healthCheckPortOptions}\n",
    },
    ["http-check send meth GET uri /health ver HTTP/1.1 hdr Host www", "timeout check 5s", " check inter 20s fall 4\n"],
  ],
  [
    {
      HAPROXY_0_BACKEND_SERVER_OPTIONS:
        "  server {serverName} {host_ipv4}:{port} id {serverId}{cookieOptions}{healthCheckOptions}{otherOptions} maxconn 50\n",
    },
    [" weight 100 maxconn 50\n"],
  ],
  [
    { HAPROXY_0_VHOST: "Shop.example,www.shop.example", HAPROXY_0_PATH: "-i /Api /v2", HAPROXY_0_BACKEND_WEIGHT: "3" },
    [],
  ],
  [
    {
      HAPROXY_0_STICKY: "true",
      HAPROXY_0_BALANCE: "source",
      HAPROXY_0_USE_HSTS: "true",
      HAPROXY_0_REDIRECT_TO_HTTPS: "true",
    },
    [
      "cookie mesosphere_server_id insert indirect nocache dynamic",
      "hash-type consistent",
      "max-age=15768000 if { ssl_fc }",
    ],
  ],
  [
    {
      HAPROXY_0_AUTH: "My realm:admin:$5$salt$Gcm6FsVtF/Qa77ZKD.iwsJlCVPY0XSMgLJL0Hnww/c1",
      HAPROXY_0_BACKEND_NETWORK_ALLOWED_ACL: "10.1.40.0/24 10.1.55.43",
      HAPROXY_0_HTTP_BACKEND_PROXYPASS_PATH: "/shop/",
      HAPROXY_0_HTTP_BACKEND_REVPROXY_PATH: "/shop",
      HAPROXY_0_HTTP_BACKEND_REDIR: "/start",
    },
    [
      'userlist users_http_web_0\n  user "admin" password "\\$5\\$salt\\$',
      "http-request deny unless network_allowed",
      'http-request replace-path "^/shop(/(.*))?\\$" "/\\\\2"',
    ],
  ],
  [{ HAPROXY_0_MODE: "tcp", HAPROXY_0_BACKEND_NETWORK_ALLOWED_ACL: "10.1.40.0/24" }, ["tcp-request content reject"]],
  [
    {
      HAPROXY_0_VHOST: "shop.example",
      HAPROXY_0_USE_HSTS: "true",
      HAPROXY_0_BACKEND_HSTS_OPTIONS: "rspadd Strict-Transport-Security:\\ max-age=60",
      HAPROXY_0_AUTH: "realm:ann:$5$salt$abcdefgh",
      HAPROXY_0_USERLIST_HEAD:
        "userlist user_{backend}\n user {user} password {passwd}\n user bo password $5$salt$ijklmnop",
      HAPROXY_0_HTTP_BACKEND_PROXYPASS_PATH: "/shop",
      HAPROXY_0_HTTP_BACKEND_PROXYPASS_GLUE: "http-request set-header X-Base {hostname}{proxypath}",
      HAPROXY_0_BACKEND_NETWORK_ALLOWED_ACL: "10.1.0.0/16",
      HAPROXY_0_HTTP_BACKEND_NETWORK_ALLOWED_ACL: "acl network_allowed hdr_ip(x-real-ip) {network_allowed}",
      HAPROXY_0_FRONTEND_BACKEND_GLUE: "timeout client 1h\n use_backend {backend}",
      HAPROXY_0_BACKEND_REDIRECT_HTTP_TO_HTTPS: "redirect scheme https code 302 if !{{ ssl_fc }}",
    },
    [
      ...["max-age=60 # HAPROXY_0_BACKEND_HSTS_OPTIONS\n", '\n  user "ann"', '\n  user "bo"', "timeout client 1h"],
      ...["X-Base shop.example/shop", "roundrobin\n  acl network_allowed hdr_ip(x-real-ip) 10.1.0.0/16"],
    ],
  ],
];

it("converts marathon-lb labels to a configuration that HAProxy accepts", async () => {
  const configs = written.map(([labels, expected], i) => {
    const app = readApp(
      testApp(`/web-${i}`, 10_001 + i, ["10.0.0.1:31001"], { labels, healthChecks: [httpCheck] }),
      options,
    );
    expect(app.problems).toEqual([]);
    for (const part of expected) expect(sections(app).replaceAll(`web-${i}`, "web")).toContain(part);
    return sections(app);
  });
  expect(await check(configs.join(""))).toContain("Configuration file is valid");
  expect(read(written[5]?.[0] ?? {}).routes?.hosts.slice(1)).toMatchObject([
    { host: "shop.example", path: "/api", priority: 3 },
    { host: "shop.example", path: "/v2" },
    { host: "www.shop.example", path: "/api" },
    { host: "www.shop.example", path: "/v2" },
  ]);
});

it("has a row in the docs for every label", async () => {
  const page = await readFile(join(__dirname, "../../../docs/labels.md"), "utf8");
  const rows = [...page.matchAll(/^\| `?([A-Z_n,` ]+)`? \|/gm)].flatMap(
    ([, names = ""]) => names.match(/[A-Z][A-Z_n]+/g) ?? [],
  );
  const known = [...Object.keys(portLabels), ...Object.keys(unsupportedLabels), ...deploymentLabels, "HAPROXY_GROUP"];
  expect(rows.sort()).toEqual(known.sort());
});

it("names an invalid label and the reason", () => {
  const broken: Record<string, string> = {
    HAPROXY_0_BALANCE: "roundrobin\n  stats enable",
    HAPROXY_0_AUTH: "realm:user:secret",
    HAPROXY_0_BACKEND_HTTP_OPTIONS: "errorfile 503 /etc/passwd",
    HAPROXY_0_BACKEND_HEAD: "backend other\n",
    HAPROXY_0_BACKEND_SERVER_OPTIONS: "  server outside api.example:6443 ssl verify none\n",
    HAPROXY_0_BIND_OPTIONS: "verify required",
    HAPROXY_0_FRONTEND_BACKEND_GLUE: "use_backend {backend} if {{ src 10.0.0.1 }}",
    HAPROXY_0_HTTP_FRONTEND_ACL: "  use_backend other\n",
    HAPROXY_0_STICKY: "treu",
    HAPROXY_DEPLOYMENT_GROUP: "a b",
  };
  for (const [label, value] of Object.entries(broken)) {
    expect(read({ [label]: value })).toMatchObject({
      problems: [{ message: expect.stringMatching(`^not served: label ${label}: .{10}`) }],
    });
    expect(read({ [label]: value }).routes).toBeUndefined();
  }
});

it("rejects expressions, options and files that would expose the proxy", () => {
  const hostile = [
    "http-request set-header X-A %[env(HOME)]",
    "http-request set-header X-A %[src,map(/etc/passwd)]",
    "http-request set-header X-A %{+Q}[env(HOME)]",
    "http-request deny if { src -f /etc/passwd }",
    "http-request deny if { hdr(a) -m str -f /etc/passwd }",
    "http-request deny if { nbsrv(http_other_0) lt 1 }",
    "acl x path -i -f /etc/passwd",
    "http-request use-service lua.x",
    "http-request set-var(proc.leaving) bool(true)",
    "use_backend other",
    "balance roundrobin\\nerrorfile 503 /etc/passwd",
    "option httpchk GET / HTTP/1.1\\r\\nX-A:%[env(HOME)]",
    "option httpchk GET / HTTP/1.1\\r\\n\\r\\nGET",
  ];
  for (const HAPROXY_0_BACKEND_HTTP_OPTIONS of hostile) {
    expect(read({ HAPROXY_0_BACKEND_HTTP_OPTIONS }).problems, HAPROXY_0_BACKEND_HTTP_OPTIONS).toHaveLength(1);
  }
});

it("turns any app into a valid HAProxy configuration, or an error that names the label", async () => {
  const seed = Date.now();
  const apps = fc.sample(anyApp(httpCheck), { numRuns: 1500, seed });
  const byId = new Map(apps.map((app) => [app.id, readApp(app, options)]));
  const table = routeTable(byId.values(), { first: 10_000, last: 20_000 });
  for (const { message } of table.problems.filter(({ isServed }) => !isServed)) {
    expect(message, `seed ${seed}`).toMatch(/^(not served: )?(labels? HAPROXY_|the app's id: )|^service port \d+ /);
  }
  let served = table.apps.map((app) => render(app).sections);
  const own =
    /^($|# \/| {2}|\.if defined\(DROVER_HAS_CLIENTS_TABLE\)$|\.endif$|(userlist users_http|backend (http|tcp))_[a-z0-9_.-]+$|frontend port_\d+$)/;
  expect(served.flatMap((one) => one.split("\n")).filter((line) => !own.test(line))).toEqual([]);
  for (const app of table.apps) expect(render(app).hosts).toMatch(/^([a-z0-9.-]+\/\S* http_\S+\n)*$/);
  // For errors that only HAProxy detects, it reports the line, whose comment must name the label.
  for (let rejected = [""]; rejected.length > 0; ) {
    const output = await check(served.join(""), []).catch((error: Error) => error.message);
    const lines = (head + served.join("")).split("\n");
    rejected = [...output.matchAll(/\[ALERT\].*?\[[^:\]]*:(\d+)\]/g)].map(([, line]) => lines[Number(line) - 1] ?? "");
    if (rejected.length === 0) expect(output, `seed ${seed}`).toContain("Configuration file is valid");
    for (const line of rejected) expect(line, `seed ${seed}`).toMatch(/ # HAPROXY_\d_[A-Z_]+$/);
    served = served.filter((one) => !rejected.some((line) => one.includes(line)));
  }
  expect(served.length).toBeGreaterThan(200);
});
