import type { AppRequest } from "@drover/lib/marathon/types";
import { sharedVolume } from "@drover/lib/shared-volume";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment } from "../../stacks/environment";

/** The name of the test's app and job, and the prefix of its volume. */
export const testName = "drover-verify";

/** A kind of storage that the test checks. */
export type VolumeKind = "block" | "persistent" | "shared";

/** Existing servers have no block storage, so their apps keep data in persistent volumes. */
export function volumeKinds(environment: Environment): VolumeKind[] {
  const own = cloudFacts(environment).volumes.backend === "none" ? "persistent" : "block";
  return environment.sharedVolume.enabled ? [own, "shared"] : [own];
}

/** The app's id if it has a persistent volume. That needs a role, which an app gets from its group. */
export const groupedAppId = `/${testName}/app`;

export const appIdWith = (volumes: readonly VolumeKind[]): string =>
  volumes.includes("persistent") ? groupedAppId : `/${testName}`;

const folderOf = (volume: VolumeKind): string => `/verify/${volume}`;

/** The file with the first task's id in a volume, and its URL path. */
export const firstTaskPath = (volume: VolumeKind): string => `${folderOf(volume)}/first`;

/** Writes the first task's id into each volume and serves those files, so a later task can prove that they persisted. */
function script(volumes: readonly VolumeKind[]): string {
  const files = volumes.map(firstTaskPath);
  const respond = "  http-request return status 200 content-type text/plain";
  return `for file in ${files.join(" ")}; do [ -e $file ] || echo "$MESOS_TASK_ID" >$file || exit 1; done
cat >/tmp/verify.cfg <<END
global
  maxconn 100
  nbthread 1
frontend verify
  mode http
  timeout client 30s
  bind :80
${files.map((file) => `${respond} file ${file} if { path ${file} }\n`).join("")}${respond} string ok
END
exec haproxy -W -db -f /tmp/verify.cfg`;
}

/**
 * The app runs the slaves' own HAProxy image, so it needs no registry.
 * @param run unique to this run, because Docker remembers a volume for as long as a container that used it exists
 */
function mounts(volume: VolumeKind, run: string) {
  const mount = { containerPath: folderOf(volume), mode: "RW" };
  switch (volume) {
    case "block":
      return [
        { ...mount, external: { name: `${testName}_${run}`, provider: "dvdi", options: { "dvdi/driver": "rexray" } } },
      ];
    case "persistent":
      return [
        { containerPath: "data", mode: "RW", persistent: { size: 1 } },
        { ...mount, hostPath: "data" },
      ];
    case "shared":
      return [{ ...mount, hostPath: `${sharedVolume.mountPoint}/${testName}` }];
  }
}

/**
 * A web server with these volumes.
 * @param image HAProxy's, which every slave has. A cluster on a closed network could pull no other.
 * @param hostName directly below the domain. The cluster's certificate does not cover a grouped app's own name.
 */
export function testApp(run: string, image: string, hostName: string, volumes: readonly VolumeKind[]): AppRequest {
  return {
    ...(volumes.includes("persistent") && { role: testName, labels: { HAPROXY_0_VHOST: hostName } }),
    cmd: script(volumes),
    cpus: 0.1,
    mem: 64,
    instances: 1,
    container: {
      type: "DOCKER",
      // `drover:images.haproxy` may name the official image, whose user cannot write to the volumes.
      docker: { image, parameters: [{ key: "user", value: "root" }] },
      portMappings: [{ containerPort: 80, hostPort: 0 }],
      volumes: volumes.flatMap<object>((volume) => mounts(volume, run)),
    },
    networks: [{ mode: "container/bridge" }],
    healthChecks: [
      {
        protocol: "HTTP",
        path: "/",
        portIndex: 0,
        gracePeriodSeconds: 60,
        intervalSeconds: 1,
        timeoutSeconds: 5,
        maxConsecutiveFailures: 3,
      },
    ],
    // A block or persistent volume has one user at a time.
    upgradeStrategy: { minimumHealthCapacity: 0, maximumOverCapacity: 0 },
  };
}
