import { readyTimeout, scaledTimeout } from "@drover/lib/ready-timeout";
import { type ConfigPart, unitPath } from "./config";

/** The start timeouts that the units have without this part. 90 s is systemd's default. */
const defaultSeconds = {
  core: { "glusterd.service": 90 },
  slave: {
    "drover-shared-volume.service": 90,
    "volumes.service": 600,
    "edge.service": 600,
    "haproxy.service": 600,
    "mesos-agent.service": 600,
  },
};

/** Lets units start more slowly when `drover:readyTimeoutSeconds` is raised. Drop-ins do that without a restart. */
export function startTimeouts(role: keyof typeof defaultSeconds, readyTimeoutSeconds: number): ConfigPart[] {
  if (readyTimeoutSeconds <= readyTimeout.defaultSeconds) return [];
  const files = Object.entries(defaultSeconds[role]).map(([unit, seconds]) => ({
    path: `${unitPath(unit)}.d/50-drover-timeout.conf`,
    content: `[Service]\nTimeoutStartSec=${scaledTimeout(seconds, readyTimeoutSeconds)}\n`,
  }));
  return [{ name: "timeouts", files }];
}
