import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { accessSecrets } from "@drover/lib/access";
import { buildTestImage, docker } from "@drover/lib/test/image";
import { beforeAll, describe, expect, it } from "vitest";
import { type Alias, ELECTED_MASTER, PING } from "./alias";
import { type IngressProxyOptions, renderIngressProxy } from "./ingress-proxy";
import { renderLoadBalancer } from "./load-balancer";
import { defaultClientLimits } from "./settings";
import { renderSlaveProxy } from "./slave-proxy";
import { writeTestCertificate } from "./test/certificate";

const servers = (port: number) => [1, 2, 3].map((n) => ({ name: `ops1${n}0`, address: `10.0.0.${n}`, port }));
const mesos: Alias = { name: "mesos", servers: servers(5050), check: ELECTED_MASTER, isDefault: true };
const marathon: Alias = { name: "marathon", servers: servers(8080), check: PING };
const frontProxy: IngressProxyOptions = {
  domain: "cluster.example",
  httpPort: 80,
  httpsPort: 443,
  publicHttpsPort: 8443,
  acmeThumbprint: "cn-I_WNMClehiVp51i_0VpOENW1upEerA8sEam5hn-s",
  access: accessSecrets({ username: "admin", password: "s3cret" }),
  clientLimits: { inside: "10.0.0.0/24", ...defaultClientLimits },
  socketDir: "/run/haproxy",
  routesDir: "/routes",
  aliases: [mesos, marathon],
  requiredAliases: ["mesos", "marathon"],
};

let image: string;
beforeAll(async () => {
  image = await buildTestImage("haproxy");
}, 120_000);

/** Runs the real `haproxy -c`, treating warnings as errors. */
async function check(config: string): Promise<string> {
  const dir = await mkdtemp(join(tmpdir(), "haproxy-check-"));
  try {
    await mkdir(join(dir, "current"));
    await writeFile(join(dir, "haproxy.cfg"), config);
    await writeTestCertificate(dir, "*.cluster.example", "/routes");
    await writeFile(join(dir, "current/hosts.map"), "");
    await writeFile(join(dir, "server-state"), "1\n");
    return await docker(
      ...["run", "--rm", "--label", "drover.test=edge", "-v", `${dir}:/certs:ro`, "-v", `${dir}:/routes:ro`],
      ...[image, "haproxy", "-c", "-V", "-dW", "-f", "/certs/haproxy.cfg"],
    );
  } finally {
    await rm(dir, { recursive: true });
  }
}

describe("HAProxy accepts without a warning", () => {
  const cases: [string, () => string][] = [
    ["the ingress proxy", () => renderIngressProxy(frontProxy)],
    [
      "the ingress proxy without servers behind an alias",
      () =>
        renderIngressProxy({
          ...frontProxy,
          publicHttpsPort: 443,
          aliases: [mesos, { ...marathon, servers: [] }],
        }),
    ],
    ["the slave proxy", () => renderSlaveProxy({ httpPort: 80, socketDir: "/run/haproxy", routesDir: "/routes" })],
    [
      "the load balancer",
      () =>
        renderLoadBalancer({
          ...{ httpPort: 8080, httpsPort: 8443, serverHttpPort: 80, serverHttpsPort: 443 },
          ports: [10_001],
          servers: [{ name: "ops100", address: "10.0.0.1" }],
        }),
    ],
  ];
  it.each(cases)("%s", async (_, render) => {
    expect(await check(render())).toContain("Configuration file is valid");
  });
});

describe("rejects and names values that would inject configuration", () => {
  const broken: [string, Partial<IngressProxyOptions>, RegExp][] = [
    ["domain", { domain: "x.example\n  stats enable" }, /alias 'mesos\.x\.example/],
    ["thumbprint", { acmeThumbprint: "a b" }, /acmeThumbprint/],
    ["session key", { access: { ...frontProxy.access, sessionKey: "a b" } }, /sessionKey/],
    ["port", { httpsPort: 70_000 }, /httpsPort '70000'/],
    [
      "server address",
      { aliases: [{ ...mesos, servers: [{ name: "a", address: "10.0.0.1 backup", port: 1 }] }] },
      /'10/,
    ],
    ["check path", { aliases: [{ ...mesos, check: "/a b" as const }] }, /check path/],
    ["required alias", { requiredAliases: ["chronos"] }, /'chronos', which is not among the aliases/],
  ];
  it.each(broken)("%s", (_, change, message) => {
    expect(() => renderIngressProxy({ ...frontProxy, requiredAliases: [], ...change })).toThrow(message);
  });
});
