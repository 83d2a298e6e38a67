import { createHash } from "node:crypto";
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { accessSecrets } from "@drover/lib/access";
import { docker } from "@drover/lib/test/image";
import { mutated } from "@drover/lib/test/schema-arbitrary";
import { afterAll, expect, it } from "vitest";
import { parse } from "yaml";
import { keepalivedPart } from "../../components/clouds/openstack/keepalived";
import type { CoreContext } from "../../components/core/core-service";
import { configServer } from "../../components/dns/config-server";
import { agentPart } from "../../components/machines/agent";
import { edgePart, proxyPart, volumeDriverPart } from "../../components/machines/slave-services";
import { mirrorsOf } from "../../components/mirrors";
import { aliases } from "../../components/proxy/aliases";
import { proxyPaths } from "../../components/proxy/edge";
import { ConfigurationError, type Environment, environmentOf } from "../../stacks/environment";
import { configuration } from "../../stacks/schema";
import type { ImageName } from "../../stacks/settings/services";
import { aptProxy } from "../../templates/cloud-init/mirrors";
import { renderUserData } from "../../templates/cloud-init/user-data";
import { firewall } from "../../templates/firewall/firewall";
import { hostFirewall } from "../../templates/firewall/host-firewall";
import { renderIngressProxy } from "../../templates/haproxy/ingress-proxy";
import { renderLoadBalancer } from "../../templates/haproxy/load-balancer";
import { defaultClientLimits } from "../../templates/haproxy/settings";
import { writeTestCertificate } from "../../templates/haproxy/test/certificate";
import { configFetcher } from "../../templates/machine/catch-up";
import { type ConfigPart, filesOf, type MachineFile } from "../../templates/machine/config";
import { dockerPart } from "../../templates/machine/docker";
import { resolverPart } from "../../templates/machine/resolver";
import { sharedVolumeClient } from "../../templates/storage/shared-volume";
import { fuzz, timeoutMs } from "./support/fuzz";

// Every configuration that the environment schema accepts must render to files that their real parsers accept. App
// labels are fuzzed in services/edge/routes/labels.integration.test.ts.

const directory = mkdtempSync(join(tmpdir(), "fuzz-renderers-"));
const round = join(directory, "round");
afterAll(() => rmSync(directory, { recursive: true }));

const example = {
  domain: "c.example",
  network: { subnet: "10.1.0.0/24" },
  core: { no: { id: 1 }, a: { id: 2, zone: "z" }, "1e3": { id: 3 } },
  frontDoor: { ports: Array.from({ length: 20 }, (_, n) => 10_000 + n) },
  slave: { ports: [81], attributes: { a: "b" } },
  access: { webFrom: ["203.0.113.0/24"] },
  dns: { forwarders: ["192.0.2.1"] },
  httpProxy: "http://user:p%40ss@proxy:3128/",
  aptMirror: "http://mirror/debian",
  registryMirror: "https://mirror/",
  images: { edge: "edge:1", mesos: "mesos:1" },
};

const seen = new Set<string>();

/** Writes files for support/parsers.sh, skipping duplicates. */
function keep(text: string, files: (id: string) => Record<string, string>): void {
  const id = createHash("sha256").update(text).digest("hex").slice(0, 12);
  if (seen.has(id)) return;
  seen.add(id);
  mkdirSync(join(round, id), { recursive: true });
  for (const [name, content] of Object.entries(files(id))) writeFileSync(join(round, id, name), content);
}

function keepFile({ path, content }: MachineFile): void {
  keep(content, (id) => {
    if (path.endsWith(".json")) JSON.parse(content);
    // Docker and systemd read these alike only without quotes and backslashes.
    if (path.endsWith(".env")) expect(content).toMatch(/^(\w+=[^\p{Cc}"'\\]*\n)*$/u);
    // No image has keepalived.
    if (path.endsWith("keepalived.conf")) expect(content).toMatch(/^( *([\w ./@-]+( \{)?|script "[\w/-]+"|\})\n)+$/);
    if (path.includes(".service")) return { [`${id}.service`]: content };
    if (path.includes("ip6tables")) return { "ip.rules6": content };
    return {
      [/^#!.*sh\n/.test(content) ? "script.sh" : basename(path)]: content.replaceAll(proxyPaths.routesDir, directory),
    };
  });
}

function keepUserData(text: string): void {
  keep(text, () => {
    const parsed = parse(text) as { write_files: MachineFile[] };
    parsed.write_files.forEach(keepFile);
    return { "user-data": text, "user-data.json": JSON.stringify(parsed) };
  });
}

function keepParts(...parts: ConfigPart[]): void {
  parts.flatMap(filesOf).forEach(keepFile);
  for (const { prepare, check, drain } of parts) {
    for (const hook of [prepare, check, drain?.test]) if (hook) keep(hook, () => ({ "script.sh": hook }));
  }
}

const access = accessSecrets({ username: "admin", password: "secret" });

function render(environment: Environment): void {
  const { core, slaves, domain, subnet, frontDoor, dns, images } = environment;
  const mirrors = mirrorsOf(environment);
  const resolvers = core.map(({ address }) => address);
  for (const { hostname } of [...core.slice(0, 1), ...slaves.slice(-1)]) {
    keepUserData(renderUserData({ hostname, sshPublicKey: "ssh-ed25519 AAAA", mirrors }));
  }
  keepParts(aptProxy(mirrors), resolverPart({ domain, resolvers }), dockerPart({ resolvers, mirrors }));
  for (const slave of slaves.slice(-1)) {
    const args = { environment, imageOf: (name: ImageName) => images[name] ?? name };
    keepParts(
      hostFirewall({ role: "slave", inside: subnet.cidr, core: resolvers, internalAuth: environment.internalAuth }),
      configFetcher(slave.hostname, resolvers),
      sharedVolumeClient(resolvers, environment.sharedVolume.tls),
      volumeDriverPart(slave, args),
      edgePart(slave, args),
      proxyPart(args),
      agentPart(slave, environment, args.imageOf("mesos"), true),
    );
  }
  for (const machine of core.slice(0, 1)) {
    const rules = firewall({ inside: subnet.cidr, open: frontDoor.ports, from: environment.access.webFrom });
    keepParts(rules, keepalivedPart(machine, environment));
    const context: Partial<CoreContext> = { environment, forwarders: dns.forwarders ?? [], plansSlaves: true };
    const [conf = "", zone = ""] =
      configServer(machine, context as CoreContext).files?.map(({ content }) => String(content)) ?? [];
    keep(conf + zone, () => ({ "named.conf": conf, zone }));
  }
  const ports = { httpPort: 80, httpsPort: 443 };
  const servers = core.map(({ hostname, address }) => ({ name: hostname, address }));
  const loadBalancer = renderLoadBalancer({
    ...frontDoor,
    ...ports,
    serverHttpPort: 80,
    serverHttpsPort: 443,
    servers,
  });
  const proxy = renderIngressProxy({
    ...{ ...proxyPaths, ...ports, publicHttpsPort: frontDoor.httpsPort, domain, access },
    ...{ aliases: aliases(environment), requiredAliases: ["mesos"] },
    clientLimits: { inside: subnet.cidr, ...defaultClientLimits },
  });
  for (const content of [loadBalancer, proxy]) keepFile({ path: "haproxy.cfg", content });
}

function attempt(given: unknown): string {
  const entries = Object.entries(typeof given === "object" ? { ...given } : { given });
  try {
    render(
      environmentOf(
        "test",
        Object.fromEntries(entries.map(([key, value]) => [`drover:${key}`, JSON.stringify(value)])),
      ),
    );
    return "rendered";
  } catch (error) {
    if (error instanceof ConfigurationError) return "rejected";
    throw error;
  }
}

async function runParsers(): Promise<void> {
  const { images } = JSON.parse(readFileSync(`${process.env.DROVER_STATE_DIR ?? ".drover"}/images.json`, "utf8"));
  const run = ["run", "--rm", "--label=drover.test=fuzz", "--network=none", "--user=root", "--cap-add=NET_ADMIN"];
  const runIn = (name: string) =>
    docker(
      ...run,
      `--volume=${directory}:${directory}:ro`,
      "--entrypoint=sh",
      images[name],
      `${directory}/parsers.sh`,
      name,
      round,
    );
  mkdirSync(round, { recursive: true });
  const errors = (await Promise.all(["machine", "haproxy", "bind"].map(runIn))).join("\n").trim();
  rmSync(round, { recursive: true });
  if (errors) throw new Error(errors);
}

it("renderers", { timeout: 4 * timeoutMs }, async ({ task }) => {
  copyFileSync(join(__dirname, "support/parsers.sh"), join(directory, "parsers.sh"));
  mkdirSync(join(directory, "current"));
  writeFileSync(join(directory, "current/hosts.map"), "");
  writeFileSync(join(directory, "server-state"), "1\n");
  await writeTestCertificate(directory, "shop", directory);
  await fuzz(task.name, {
    inputs: mutated(configuration, example),
    attempt,
    accepted: /rendered/,
    afterRound: runParsers,
  });
});
