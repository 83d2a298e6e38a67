import { engineLimits } from "../../../components/confinement";
import type { Label } from "../schema/labels";
import { IMAGE } from "./docker";
import type { Inputs } from "./plugin";

const logs = { logDriver: "json-file", logOpts: { "max-size": "10m", "max-file": "3" } };

/** One resource of each kind in a Drover stack, with realistic inputs, in creation order. */
export function program(prefix: string, labels: Label[]): Record<string, [type: string, inputs: Inputs]> {
  const common = { image: IMAGE, labels, ...logs };
  return {
    network: [
      "docker:index/network:Network",
      {
        name: `${prefix}-network`,
        ipamConfigs: [{ subnet: "172.31.209.0/24", gateway: "172.31.209.1" }],
        labels,
      },
    ],
    disk: ["docker:index/volume:Volume", { name: `${prefix}-disk`, labels }],
    seed: [
      "docker:index/container:Container",
      {
        ...common,
        ...engineLimits(256, 1),
        name: `${prefix}-seed`,
        command: ["sh", "-c", "exit 0", "seed"],
        networkMode: "none",
        volumes: [{ hostPath: "/var/lib/docker/volumes", containerPath: "/volumes" }],
        mustRun: false,
        attach: true,
      },
    ],
    machine: [
      "docker:index/container:Container",
      {
        ...common,
        name: `${prefix}-machine`,
        hostname: "core-1",
        command: ["sleep", "infinity"],
        capabilities: { adds: ["CAP_SYS_ADMIN", "CAP_NET_ADMIN"] },
        securityOpts: ["seccomp=unconfined", "apparmor=unconfined"],
        cgroupnsMode: "host",
        volumes: [{ volumeName: `${prefix}-disk`, containerPath: "/disk/ssd" }],
        tmpfs: { "/run": "exec", "/run/lock": "" },
        devices: [{ hostPath: "/dev/fuse", containerPath: "/dev/fuse", permissions: "rwm" }],
        networksAdvanced: [{ name: `${prefix}-network`, ipv4Address: "172.31.209.11" }],
        restart: "always",
        stopSignal: "SIGRTMIN+3",
        uploads: [
          { file: "/var/lib/cloud/seed/user-data", content: "#cloud-config", permissions: "0600" },
          { file: "/var/lib/cloud/seed/meta-data", content: "local-hostname: core-1" },
        ],
      },
    ],
    door: [
      "docker:index/container:Container",
      {
        ...common,
        ...engineLimits(128, 0.5),
        name: `${prefix}-door`,
        hostname: "front-door",
        command: ["sleep", "infinity"],
        user: "root",
        restart: "always",
        networksAdvanced: [{ name: `${prefix}-network`, ipv4Address: "172.31.209.10" }],
        ports: [
          { ip: "127.0.0.1", external: 28080, internal: 80 },
          { ip: "127.0.0.1", external: 28443, internal: 443 },
        ],
        uploads: [{ file: "/etc/door.cfg", content: "listen" }],
      },
    ],
    service: [
      "docker:index/container:Container",
      {
        ...common,
        ...engineLimits(64, 1),
        name: `${prefix}-service`,
        command: ["sleep", "infinity"],
        networkMode: "host",
        restart: "on-failure",
        maxRetryCount: 10,
        capabilities: { adds: [], drops: ["ALL"] },
        envs: ["A=1", "B=2"],
        destroyGraceSeconds: 1,
        uploads: [{ file: "/etc/service.conf", content: "a", permissions: "0644" }],
        volumes: [{ hostPath: "/usr/share", containerPath: "/data" }],
        healthcheck: {
          tests: ["CMD", "true"],
          interval: "30s",
          timeout: "10s",
          retries: 3,
          startPeriod: "1m0s",
        },
      },
    ],
  };
}
