import { expect, it } from "vitest";
import { beyondConfinement, type Wishes } from "./confinement";

const parameter = (key: string, value: string) => ({ parameters: [{ key, value }] });

const confinement = { confine_tasks: true, unconfined: [], volume_users: ["media:pg", "logs:other"] };
const refused = (wishes: Wishes, name = "/pg/main") => beyondConfinement(name, wishes, confinement);

it.each<Wishes>([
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
])("%j is refused", (wishes) => {
  expect(refused(wishes)).toHaveLength(1);
});

it.each<Wishes>([
  ...["docker", "/./docker/pg", "pg-2", "pg.2", "logs"].map((folder) => ({ hostPaths: [`/mnt/gv0/${folder}`] })),
  ...["other", "pg-2", "other_pg"].map((name) => ({ blockVolumes: [{ name, options: [] }] })),
  { blockVolumes: [{ name: "pg", options: [{ key: "snapshotName", value: "other_monday" }] }] },
  { uris: ["file:///mnt/gv0/docker/a"] },
  parameter("volume", "other:/data"),
  parameter("volume", "/mnt/gv0/docker:/data"),
])("%j is another's", (wishes) => {
  expect(refused(wishes)).toEqual([expect.stringContaining("drover:volumeUsers")]);
});

it.each(["/pg", "/pg/a/b", "pg", "pg_backup"])(
  "%s has what is named after pg, and what is shared with that",
  (name) => {
    const blockVolumes = ["pg", "PG_2", "media"].map((name) => ({ name, options: [] }));
    expect(refused({ blockVolumes, hostPaths: ["/mnt/gv0/pg_old/a", "/mnt/gv0/media"] }, name)).toEqual([]);
  },
);

it.each(["LD_PRELOAD", "GCONV_PATH", "OPENSSL_CONF", "DOCKER_CONFIG", "MESOS_SLAVE_PID", "HOME", "PATH", "PATH=/tmp:"])(
  "the variable %s would steer root's programs",
  (name) => expect(refused({ imageVariables: [name] })).toHaveLength(1),
);

it("others would not", () => {
  expect(refused({ imageVariables: ["JAVA_HOME", "PATH_PREFIX", "HOMEPAGE", "LDAP_URL", "TZ"] })).toEqual([]);
});

it("block volumes, folders of the shared one, the sandbox and downloads are not", () => {
  const uris = ["https://example.org/a", "file:///mnt/gv0/pg/a.sh"];
  const wishes = { hostPaths: ["/mnt/gv0/pg/", "data"], drivers: ["rexray"], uris, ...parameter("volume", "pg:/data") };
  expect(refused(wishes)).toEqual([]);
});
