import { unknown } from "../../../policy/resource";
import { azure, dockerPart, resource, userData } from "../stacks";
import {
  type Broken,
  configured,
  container,
  edgePart,
  edgeUnit,
  limited,
  password,
  scaleSet,
  slave,
  unit,
  withInputs,
  withResource,
} from "./break";

const unboundedLogs =
  "container-logs: container edge has unbounded logs: set the driver json-file or local and max-size";
const noCpuLimit = "container-limits: container edge has no limit of CPU";
const inUserData = (what: string) =>
  `user-data-secrets: the user data of slave-001 holds ${what}: put it in the machine's configuration (components/machines/parts.ts)`;
const logins = { path: "/etc/drover/logins", content: `agent\n${password}\n` };

/** Containers, images and secrets. */
export const brokenContainers: Broken[] = [
  [
    "a container without limits",
    container("zookeeper", { envs: [], memory: 0, cpus: undefined }),
    ["container-limits: container zookeeper has no limit of memory and CPU"],
  ],
  ["a unit without limits", unit("--memory 64m"), [noCpuLimit]],
  [
    "a scale set's unit without limits",
    withInputs(azure(), "pool-slave-config", { parts: [dockerPart(), edgePart("--memory 64m")] }),
    [noCpuLimit],
  ],
  ["a unit without limits, among unknown parts", configured(unknown, edgePart("--memory 64m")), [noCpuLimit]],
  [
    "a unit without limits, in user data",
    slave(
      userData({
        write_files: [
          ...dockerPart().files,
          { path: "/etc/systemd/system/edge.service", content: edgeUnit("--memory 64m") },
        ],
      }),
    ),
    [noCpuLimit],
  ],
  [
    "a container that stays down",
    container("zookeeper", { envs: [], restart: "on-failure" }),
    [
      "container-restart: container zookeeper does not restart after a reboot: its restart policy must be always or unless-stopped",
    ],
  ],
  [
    "logs without bounds",
    container("zookeeper", { envs: [], logOpts: {} }),
    ["container-logs: container zookeeper has unbounded logs: set the driver json-file or local and max-size"],
  ],
  ["a slave's logs without bounds", configured(dockerPart("{}"), edgePart(limited)), [unboundedLogs]],
  ["a slave without Docker's settings", configured(edgePart(limited)), [unboundedLogs]],
  [
    "logs without bounds, among unknown parts",
    configured(unknown, dockerPart("{}"), edgePart(limited)),
    [unboundedLogs],
  ],
  [
    "the Docker engine in a container",
    container("zookeeper", { envs: [], volumes: [{ hostPath: "/var/run/docker.sock", containerPath: "/s" }] }),
    [
      "docker-socket: container zookeeper reaches the Docker engine by /var/run/docker.sock: list it in drover:policy.dockerSocket if it must",
    ],
  ],
  [
    "the Docker engine in a slave's container",
    unit(`${limited} --volume=/run/docker.sock:/s`),
    [
      "docker-socket: container edge reaches the Docker engine by /run/docker.sock: list it in drover:policy.dockerSocket if it must",
    ],
  ],
  [
    "a privileged container",
    container("zookeeper", { envs: [], privileged: true }),
    ["privileged: container zookeeper is privileged: list it in drover:policy.privileged if it must be"],
  ],
  [
    "all capabilities in a unit",
    unit(`${limited} --cap-add=ALL`),
    ["privileged: container edge is privileged: list it in drover:policy.privileged if it must be"],
  ],
  [
    "a container as Docker makes it",
    container("zookeeper", { envs: [], user: undefined, readOnly: false, capabilities: {}, securityOpts: [] }),
    [
      "confined: container zookeeper needs a read-only root; all capabilities dropped except the listed ones; no-new-privileges; a user other than root, or its name in drover:policy.root",
    ],
  ],
  [
    "a unit that may be root, and can write to its image",
    unit(`${limited} --user=0:0 --read-only=false`),
    ["confined: container edge needs a read-only root"],
  ],
  [
    "the latest image",
    container("zookeeper", { envs: [], image: "zookeeper:latest" }),
    ["pinned-images: image zookeeper:latest of zookeeper-ops110 is not pinned: name a digest or an exact version"],
  ],
  [
    "an image without a tag, in a unit",
    unit(limited, "haproxy"),
    ["pinned-images: image haproxy of slave-001-config is not pinned: name a digest or an exact version"],
  ],
  [
    "a version's tag in production",
    container("zookeeper", { envs: [], image: "zookeeper:3.8.6" }),
    [
      "pinned-images: image zookeeper:3.8.6 of zookeeper-ops110 has only a tag, which can be moved: in production add its digest (@sha256:…), or list it in drover:policy.imagesByTag",
    ],
  ],
  [
    "the latest machine image",
    scaleSet({ storageProfile: { imageReference: { version: "latest" } } }),
    ["pinned-images: pool-slave starts from the latest machine image: name its exact version"],
  ],
  [
    "a password in a variable",
    container("zookeeper", { envs: [`ZK_PASSWORD=${password}`] }),
    [
      "clear-secrets: container zookeeper has a plaintext secret (ZK_PASSWORD): put it into a file that only the container reads",
    ],
  ],
  [
    "a password in a command",
    container("mesos-master", { envs: [], command: ["run", `--http-password=${password}`] }),
    [
      "clear-secrets: container mesos-master has a plaintext secret (--http-password): put it into a file that only the container reads",
    ],
  ],
  [
    "a private key in user data",
    slave(userData({ ssh_keys: { rsa: "-----BEGIN OPENSSH PRIVATE KEY-----" } })),
    [inUserData("a private key")],
  ],
  [
    "the cluster's password in user data",
    withResource(slave(userData({ note: password })), resource("drover:index:Identity", "identity", { password })),
    [inUserData("password of identity")],
  ],
  [
    "a configuration's secret file in user data",
    withInputs(slave(userData({ write_files: [logins] })), "slave-002-config", {
      parts: [unknown, { name: "logins", files: [{ ...logins, permissions: "0600" }] }],
    }),
    [inUserData("/etc/drover/logins of slave-002-config")],
  ],
];
