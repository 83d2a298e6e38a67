import type { AppRequest } from "@drover/lib/marathon/types";
import { sharedVolume } from "@drover/lib/shared-volume";

/** The name of the test's app and job, and the prefix of its volume. */
export const testName = "drover-verify";

/** Writes the first task's id into each volume and serves the volumes, so a later task can prove that they persisted. */
const script = [
  `for volume in /verify/*; do [ -e "$volume/first" ] || echo "$MESOS_TASK_ID" >"$volume/first"; done`,
  "ln -s /verify /usr/share/nginx/html/verify",
  "exec nginx -g 'daemon off;'",
].join("\n");

/** The URL path of the first task's id in a volume. */
export function firstTaskPath(volume: string): string {
  return `/verify/${volume}/first`;
}

/**
 * A web server with a block volume, and with the shared volume if the cluster has one.
 * @param run unique to this run, because Docker remembers a volume for as long as a container that used it exists
 */
export function testApp(run: string, hasSharedVolume: boolean): AppRequest {
  const block = { name: `${testName}_${run}`, provider: "dvdi", options: { "dvdi/driver": "rexray" } };
  const shared = { containerPath: "/verify/shared", hostPath: `${sharedVolume.mountPoint}/${testName}`, mode: "RW" };
  return {
    cmd: script,
    cpus: 0.1,
    mem: 64,
    instances: 1,
    container: {
      type: "DOCKER",
      docker: { image: "nginx:latest" },
      portMappings: [{ containerPort: 80, hostPort: 0 }],
      volumes: [{ containerPath: "/verify/block", mode: "RW", external: block }, ...(hasSharedVolume ? [shared] : [])],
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
    // A block volume has one user at a time.
    upgradeStrategy: { minimumHealthCapacity: 0, maximumOverCapacity: 0 },
  };
}
