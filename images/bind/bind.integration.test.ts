import { execFile } from "node:child_process";
import { Resolver } from "node:dns/promises";
import { chmod, mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { buildTestImage, confinedByHost, docker } from "@drover/lib/test/image";
import { freePort } from "@drover/lib/test/port";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { renderNamedConf } from "../../templates/named/named-conf";
import { renderZone, searchDomain, zoneFileName } from "../../templates/named/zone";

const run = promisify(execFile);
const DOMAIN = "cluster.example";

/** A config server that tracks a repository, and a BIND that polls the config server. */
const containers: string[] = [];
let dir: string;
let bind: string;
let configServer: string;
let resolver: Resolver;

const start = async (...args: string[]) => {
  const container = await docker("run", "--detach", "--label", "drover.test=edge", ...args);
  containers.push(container);
  return container;
};
const git = (...args: string[]) => run("git", ["-C", join(dir, "repository"), ...args]);
const machines = [{ name: "ops100", address: "10.0.0.1" }];
const zoneWith = (aliases: string[]) =>
  renderZone({ domain: DOMAIN, machines, core: ["ops100"], aliases, ttlSeconds: 1 });

async function commit(zone: string): Promise<void> {
  await writeFile(join(dir, "repository/named", zoneFileName(DOMAIN)), zone);
  await git("add", ".");
  await git("-c", "user.name=test", "-c", "user.email=test@example.org", "commit", "--quiet", "-m", "change");
}

beforeAll(async () => {
  const [bindImage, configImage] = await Promise.all([buildTestImage("bind"), buildTestImage("config-server")]);
  dir = await mkdtemp(join(tmpdir(), "bind-"));
  await chmod(dir, 0o755);
  for (const folder of ["rendered/named", "repository/named"]) await mkdir(join(dir, folder), { recursive: true });
  const conf = renderNamedConf({
    ...{ domain: DOMAIN, networks: ["172.16.0.0/12"], forwarders: [], dnssecValidation: false, cacheMb: 16 },
    mesosDns: [{ address: "127.0.0.1", port: 8053 }],
  });
  await writeFile(join(dir, "rendered/named/named.conf"), conf);
  await writeFile(join(dir, `rendered/named/${zoneFileName(DOMAIN)}`), zoneWith(["rendered"]));

  const port = await freePort();
  const gitServer = await start(
    ...["--publish", `127.0.0.1:${port}:53/udp`],
    ...["--volume", `${dir}/repository:/repository:ro`, "--user", "root", "--entrypoint", "git", configImage],
    ...["daemon", "--export-all", "/repository"],
  );
  // One network namespace for all: a restarted container could get another address.
  const network = ["--network", `container:${gitServer}`];
  configServer = await start(
    ...[...network, "--volume", `${dir}/rendered:/config:ro`, "--env", "CONFIG_GIT_URL=git://127.0.0.1/repository"],
    ...["--env", "CONFIG_GIT_INTERVAL_SECONDS=1", "--cap-drop", "ALL", configImage],
  );
  bind = await start(
    ...confinedByHost("/usr/bin/curl", "/usr/sbin/named"),
    ...["--cap-drop", "ALL"],
    ...["CHOWN", "KILL", "NET_BIND_SERVICE", "SETGID", "SETUID"].flatMap((name) => ["--cap-add", name]),
    ...["--env", "CONFIG_URLS=http://127.0.0.1:1,http://127.0.0.1:8090", "--env", "CONFIG_POLL_SECONDS=1"],
    ...[...network, bindImage],
  );
  resolver = new Resolver({ timeout: 1000, tries: 1 });
  resolver.setServers([`127.0.0.1:${port}`]);
}, 160_000);

afterEach(async ({ task }) => {
  if (task.result?.state === "fail") {
    for (const container of containers) console.error(await docker("logs", "--tail", "40", container));
  }
});

afterAll(async () => {
  await docker("rm", "--force", "--volumes", ...containers);
  await rm(dir, { recursive: true });
});

const address = (name: string) => resolver.resolve4(`${name}.${DOMAIN}`);
const txt = async (name: string) => (await resolver.resolveTxt(`${name}.${DOMAIN}`)).flat().join();

it("serves machines, aliases and the wildcard from the first config server that responds", async () => {
  await waitFor("an answer", () => address("ops100"), 60_000);
  expect(await address("rendered")).toEqual(["10.0.0.1"]);
  expect(await address("web.prod")).toEqual(["10.0.0.1"]);
});

it("resolves short names in the search domain, but not external names", async () => {
  const below = searchDomain(DOMAIN);
  expect(await resolver.resolve4(`rendered.${below}`)).toEqual(["10.0.0.1"]);
  await expect(resolver.resolve4(`registry.example.com.${below}`)).rejects.toMatchObject({ code: "ENOTFOUND" });
});

it("picks up commits to the repository", async () => {
  await run("cp", [join(dir, "rendered/named/named.conf"), join(dir, "repository/named/")]);
  await run("git", ["init", "--quiet", "--initial-branch", "main", join(dir, "repository")]);
  await commit(`${zoneWith([])}note TXT first\n`);
  await waitFor("the repository's zone", async () => (await txt("note")) === "first", 60_000);
  await commit(`${zoneWith(["extra"])}note TXT second\n`);
  await waitFor("the second commit", async () => (await txt("note")) === "second", 60_000);
});

it("keeps the last good configuration and logs an invalid one", async () => {
  await commit("this is not a zone\n");
  await waitFor(
    "the rejection",
    async () => (await docker("logs", bind)).includes("rejected the new configuration"),
    60_000,
  );
  expect(await txt("note")).toBe("second");
  await commit(`${zoneWith([])}note TXT third\n`);
  await waitFor("the third commit", async () => (await txt("note")) === "third", 60_000);
});

it("keeps the configuration across a restart while no config server responds", async () => {
  await docker("stop", "--time", "1", configServer);
  await docker("restart", "--time", "5", bind);
  await waitFor("an answer after the restart", async () => (await txt("note")) === "third", 60_000);
});

it.each([
  ["named.conf", "echo 'option-of-another-release yes;' >> /var/lib/bind/current/named.conf"],
  ["zone file", `: > /var/lib/bind/current/${zoneFileName(DOMAIN)}`],
])("fetches the configuration again when the saved %s does not load", async (_, damage) => {
  await docker("start", configServer);
  await docker("exec", bind, "sh", "-c", damage);
  await docker("restart", "--time", "5", bind);
  await waitFor("an answer after the restart", async () => (await txt("note")) === "third", 60_000);
});

it("resumes pulling after a crash left git's lock file behind", async () => {
  await docker("exec", configServer, "touch", "/srv/checkout/.git/index.lock");
  await docker("restart", "--time", "1", configServer);
  await commit(`${zoneWith([])}note TXT fourth\n`);
  await waitFor("the fourth commit", async () => (await txt("note")) === "fourth", 60_000);
});
