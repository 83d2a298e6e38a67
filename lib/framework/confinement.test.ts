import { expect, it } from "vitest";
import { confinementViolations, type HostAccess } from "./confinement";

const parameter = (key: string, value: string) => ({ parameters: [{ key, value }] });

const confinement = { confine_tasks: true, unconfined: [], volume_users: ["media:pg", "logs:other"] };
const violations = (request: HostAccess, name = "/pg/main") => confinementViolations(name, request, confinement);

it.each<HostAccess>([
  ...["/run/docker.sock", "/mnt/gv0", "/mnt/gv0/.//", "/mnt/gv0x/a", "/mnt/gv0/pg/../b", "../a"].map((path) => ({
    hostPaths: [path],
  })),
  ...["/etc/shadow", "file:///etc/shadow", "file://etc/shadow"].map((uri) => ({ uris: [uri] })),
  { privileged: true },
  { executor: "/bin/sh" },
  { drivers: ["local"] },
  { networks: ["container:other"] },
  parameter("security-opt", "seccomp=unconfined"),
  parameter("pid", "host"),
  parameter("volume=/:/host", ""),
  parameter("volume", "/:/host"),
])("rejects %j", (request) => {
  expect(violations(request)).toHaveLength(1);
});

it.each<HostAccess>([
  ...["docker", "/./docker/pg", "pg-2", "pg.2", "logs"].map((folder) => ({ hostPaths: [`/mnt/gv0/${folder}`] })),
  ...["other", "pg-2", "other_pg"].map((name) => ({ blockVolumes: [{ name, options: [] }] })),
  { blockVolumes: [{ name: "pg", options: [{ key: "snapshotName", value: "other_monday" }] }] },
  { uris: ["file:///mnt/gv0/docker/a"] },
  parameter("volume", "other:/data"),
  parameter("volume", "/mnt/gv0/docker:/data"),
])("rejects %j, which belongs to another owner", (request) => {
  expect(violations(request)).toEqual([expect.stringContaining("drover:volumeUsers")]);
});

it.each(["/pg", "/pg/a/b", "pg", "pg_backup"])("allows %s to use volumes named after pg or shared with pg", (name) => {
  const blockVolumes = ["pg", "PG_2", "media"].map((name) => ({ name, options: [] }));
  expect(violations({ blockVolumes, hostPaths: ["/mnt/gv0/pg_old/a", "/mnt/gv0/media"] }, name)).toEqual([]);
});

it.each(["LD_PRELOAD", "GCONV_PATH", "OPENSSL_CONF", "DOCKER_CONFIG", "MESOS_SLAVE_PID", "HOME", "PATH", "PATH=/tmp:"])(
  "rejects the variable %s, which affects root processes",
  (name) => expect(violations({ imageVariables: [name] })).toHaveLength(1),
);

it("allows variables that only resemble blocked ones", () => {
  expect(violations({ imageVariables: ["JAVA_HOME", "PATH_PREFIX", "HOMEPAGE", "LDAP_URL", "TZ"] })).toEqual([]);
});

it("allows block volumes, shared volume directories, the sandbox and downloads", () => {
  const uris = ["https://example.org/a", "file:///mnt/gv0/pg/a.sh"];
  const request = {
    hostPaths: ["/mnt/gv0/pg/", "data"],
    drivers: ["rexray"],
    uris,
    ...parameter("volume", "pg:/data"),
  };
  expect(violations(request)).toEqual([]);
});
