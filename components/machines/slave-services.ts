import { edgePort, marathonPort } from "@drover/lib/ports";
import { scaledTimeout } from "@drover/lib/ready-timeout";
import type { Environment, PlannedSlave } from "../../stacks/environment";
import type { ImageName, ServiceName } from "../../stacks/settings/services";
import { renderEnvFile } from "../../templates/cloud-init/env-file";
import { renderContainerUnit } from "../../templates/cloud-init/unit";
import { proxyHandover } from "../../templates/haproxy/handover";
import { HEALTH_PATH, proxyCpus, proxyMemoryMb } from "../../templates/haproxy/settings";
import { renderSlaveProxy } from "../../templates/haproxy/slave-proxy";
import { type ConfigPart, httpCheck, restart } from "../../templates/machine/config";
import { slaveAuth } from "../auth/machines";
import { confinedOptions } from "../confinement";
import {
  edgeEnv,
  proxyCapabilities,
  proxyCommandWith,
  proxyConfigFile,
  proxyFolders,
  proxyMachinePaths,
  proxyPaths,
  waitForRoutes,
} from "../proxy/edge";
import { driverListens, prepareMountFolder, volumesEnv, volumesOptions } from "../storage/volume-driver";

export interface SlaveServiceArgs {
  environment: Environment;
  imageOf: (name: ImageName) => string;
  /** The variables that the cloud adds for the volume driver. */
  volumesEnv?: Readonly<Record<string, string>>;
}

/** The port at which apps reach each other by host name, on their own slave. */
export const slaveProxyPort = 80;

const trialTimeoutSeconds = 30;

const proxyConfig = "/etc/drover/haproxy.cfg";

/** The mounts that HAProxy and the route controller share. */
const proxyMounts = [
  `--volume=${proxyConfig}:${proxyConfigFile}:ro`,
  ...Object.entries(proxyFolders).map(([host, container]) => `--volume=${host}:${container}`),
];

/** The Docker volume driver for block volumes. */
export function volumeDriverPart(slave: PlannedSlave, args: SlaveServiceArgs): ConfigPart {
  const { environment } = args;
  const image = args.imageOf("volumes");
  const auth = authOf(environment);
  const env = { ...volumesEnv(slave, environment), ...auth?.volumes, ...args.volumesEnv };
  return {
    name: "volumes",
    images: [image],
    files: [{ path: "/etc/drover/volumes.env", content: renderEnvFile(env), permissions: "0600" }],
    units: {
      "volumes.service": renderContainerUnit({
        name: "volumes",
        description: "Docker volume driver for block volumes",
        image,
        options: [...volumesOptions(environment), ...(auth?.options ?? [])],
        prepare: [prepareMountFolder],
        ready: driverListens,
        readyTimeoutSeconds: environment.readyTimeoutSeconds,
        ...limitsOf(environment, "volumes", 256, 0.5),
        after: ["drover-resolver.service"],
      }),
    },
    // Nothing renews the leases while a broken driver is rolled back. This command only reads an empty folder.
    prepare: `if ${runsOtherImage("volumes", image)}; then ${trialRun(environment, "volumes", [image, "store show trial"], "^null$")}; fi`,
    check: driverListens,
  };
}

/** The route controller (edge) of the slave's HAProxy. */
export function edgePart(slave: PlannedSlave, { environment, imageOf }: SlaveServiceArgs): ConfigPart {
  const image = imageOf("edge");
  const auth = authOf(environment);
  const env = { ...edgeEnv(slave.address, "slave", environment), ...auth?.edge };
  const ping = (status: string) => httpCheck(slave.address, edgePort, "/ping", status);
  const marathonAnswers = environment.core
    .map(({ address }) => httpCheck(address, marathonPort, "/ping", "200"))
    .join(" || ");
  return {
    name: "edge",
    images: [image],
    files: [{ path: "/etc/drover/edge.env", content: renderEnvFile(env) }],
    units: {
      "edge.service": renderContainerUnit({
        name: "edge",
        description: "Route controller for this slave's HAProxy",
        image,
        options: [
          "--network=host",
          "--user=root",
          ...confinedOptions(),
          "--env-file=/etc/drover/edge.env",
          ...(auth?.options ?? []),
          ...proxyMounts,
        ],
        ...limitsOf(environment, "edge", 256, 0.5),
      }),
    },
    // It returns 503 until it has synced, which is excused while HAProxy or Marathon is down.
    check: `${ping("200")} || { ${ping("503")} && ! { systemctl is-active --quiet haproxy && { ${marathonAnswers}; }; }; }`,
  };
}

/** The HAProxy that serves apps' service ports and host names on the slave. */
export function proxyPart({ environment, imageOf }: SlaveServiceArgs): ConfigPart {
  const image = imageOf("haproxy");
  const limits = limitsOf(environment, "haproxy", proxyMemoryMb, proxyCpus);
  const { unit, script } = proxyHandover({
    description: "Service ports of Marathon's apps",
    image,
    options: ["--network=host", "--user=root", ...confinedOptions(proxyCapabilities), ...proxyMounts],
    command: proxyCommandWith,
    paths: proxyPaths,
    machinePaths: proxyMachinePaths,
    prepare: [waitForRoutes(environment)],
    readyTimeoutSeconds: environment.readyTimeoutSeconds,
    ...limits,
    after: ["edge.service"],
  });
  const staged = `"$stage${proxyConfig}"`;
  const isChanged = `${runsOtherImage("haproxy", image)} || { [ -n "$running" ] && [ "$(cat ${staged})" != "$(cat ${proxyConfig})" ]; }`;
  const validate = [
    `--volume=${staged}:${proxyConfigFile}:ro --volume=${proxyMachinePaths.routesDir}:${proxyPaths.routesDir}:ro`,
    `--user=root ${image} haproxy -c -V -f ${proxyConfigFile}`,
  ];
  return {
    name: "haproxy",
    images: [image],
    files: [
      script,
      {
        path: proxyConfig,
        content: renderSlaveProxy({ ...proxyPaths, httpPort: slaveProxyPort, cpus: limits.cpus }),
        // The route controller validates routes against this file, and a mounted file does not follow a rename.
        onChange: restart("edge.service", "haproxy.service"),
      },
    ],
    units: { "haproxy.service": unit },
    // A rollback to a unit without the handover would close connections, so find what can be found beforehand.
    prepare: `if ${isChanged}; then ${trialRun(environment, "haproxy", validate, "^Configuration file is valid")}; fi`,
    check: httpCheck("127.0.0.1", slaveProxyPort, HEALTH_PATH, "200"),
  };
}

/** A shell condition: the container runs, with another image. It sets `$running` to that image. */
function runsOtherImage(container: string, image: string): string {
  return `{ running=$(docker container inspect --format '{{.Config.Image}}' ${container} 2>/dev/null) && [ "$running" != ${image} ]; }`;
}

/**
 * Shell commands that run a container without network or privileges, and exit unless it prints the expected line.
 * @param words the shell words of `docker run`, with the image
 */
function trialRun(environment: Environment, service: ServiceName, words: readonly string[], expected: string): string {
  const name = `trial-${service}`;
  const seconds = scaledTimeout(trialTimeoutSeconds, environment.readyTimeoutSeconds);
  const remove = `docker rm --force ${name} >/dev/null 2>&1 || true`;
  const run = `docker run --rm --name ${name} --network=none ${confinedOptions().join(" ")} ${words.join(" ")}`;
  const fail = `${remove}; printf 'the new ${service} failed a trial run: %s\\n' "\${output:-no output}" >&2; exit 1`;
  return `${remove}; output=$(timeout -s KILL ${seconds} ${run} 2>&1) && echo "$output" | grep -q '${expected}' || { ${fail}; }`;
}

function authOf(environment: Environment) {
  return environment.internalAuth ? slaveAuth : undefined;
}

function limitsOf(environment: Environment, service: ServiceName, memoryMb: number, cpus: number) {
  return {
    memoryMb: environment.limits[service]?.memoryMb ?? memoryMb,
    cpus: environment.limits[service]?.cpus ?? cpus,
  };
}
