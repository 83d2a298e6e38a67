/** Users of services, in numbers: a machine does not know the names of an image. */
export const users = { root: "0:0", "www-data": "33:33", zookeeper: "1000:1000", nobody: "65534:65534" };

/** Where every container may write. It is memory, and counts towards the container's limit. */
const scratch = "/tmp";

const noNewPrivileges = "no-new-privileges";

/** Inputs of a container that cannot change its image, has only these capabilities, and can gain none. */
export function confinedInputs(capabilities: readonly string[] = []) {
  return {
    readOnly: true,
    tmpfs: { [scratch]: "rw" },
    securityOpts: [noNewPrivileges],
    capabilities: { adds: capabilities.map((name) => `CAP_${name}`), drops: ["ALL"] },
  };
}

/** The same as `parameters` of an app that needs no capability. */
export const confinedParameters = [
  { key: "read-only", value: "true" },
  { key: "tmpfs", value: scratch },
  { key: "security-opt", value: noNewPrivileges },
  { key: "cap-drop", value: "ALL" },
];

/** The same as options of `docker run`. */
export function confinedOptions(capabilities: readonly string[] = []): string[] {
  return [
    ...confinedParameters.map(({ key, value }) => `--${key}=${value}`),
    ...capabilities.map((name) => `--cap-add=${name}`),
  ];
}

/** `drover:volumeUsers` as the flag `--volume_users` of Marathon and Chronos has it. */
export function volumeUsersFlag(volumeUsers: Readonly<Record<string, readonly string[]>>): string {
  return Object.entries(volumeUsers)
    .flatMap(([owner, others]) => others.map((other) => `${owner}:${other}`))
    .join(",");
}
