import { cpusText } from "@drover/lib/docker-cpus";

/** The services' users as numeric ids, because a machine does not know an image's user names. */
export const users = { root: "0:0", "www-data": "33:33", zookeeper: "1000:1000", nobody: "65534:65534" };

/** The only writable folder of every container. It is a tmpfs, and counts towards the memory limit. */
const scratch = "/tmp";

const noNewPrivileges = "no-new-privileges";

/** Container inputs for a read-only root, only these capabilities, and no privilege escalation. */
export function confinedInputs(capabilities: readonly string[] = []) {
  return {
    readOnly: true,
    tmpfs: { [scratch]: "rw" },
    securityOpts: [noNewPrivileges],
    capabilities: { adds: capabilities.map((name) => `CAP_${name}`), drops: ["ALL"] },
  };
}

/** The same as Marathon `parameters`, without capabilities. */
export const confinedParameters = [
  { key: "read-only", value: "true" },
  { key: "tmpfs", value: scratch },
  { key: "security-opt", value: noNewPrivileges },
  { key: "cap-drop", value: "ALL" },
];

/** The same as `docker run` options. */
export function confinedOptions(capabilities: readonly string[] = []): string[] {
  return [
    ...confinedParameters.map(({ key, value }) => `--${key}=${value}`),
    ...capabilities.map((name) => `--cap-add=${name}`),
  ];
}

/** `drover:volumeUsers` as the value of Marathon's and Chronos's `--volume_users`. */
export function volumeUsersFlag(volumeUsers: Readonly<Record<string, readonly string[]>>): string {
  return Object.entries(volumeUsers)
    .flatMap(([owner, others]) => others.map((other) => `${owner}:${other}`))
    .join(",");
}

/**
 * Container limits, in the form in which the Docker provider reads them back; any other form would show as a change at
 * every update. Swap is unlimited, because only that value is the same on every engine and never blocks raising the
 * memory limit.
 */
export function engineLimits(memoryMb: number, cpus: number) {
  return { memory: memoryMb, memorySwap: -1, cpus: cpusText(cpus) };
}
