import { existsSync, readdirSync } from "node:fs";
import { defaultSocket } from "../../operations/docker/address";
import {
  type DockerInfo,
  dockerContext,
  dockerInfo,
  hasSecurityOption,
  isDefaultEndpoint,
} from "../../operations/docker/host-engine";

export type EngineInfo = Pick<DockerInfo, "OperatingSystem" | "SecurityOptions">;

const useLocal =
  "Use a local Docker engine (`sudo apt-get install docker.io`, then `docker context use default`), or a Linux virtual machine: docs/docker.md.";

const useCloud =
  "Use an x86-64 Linux machine for it. Clusters on clouds and existing servers can be operated from here: run `drover init`, and name that environment. See docs/laptops.md.";

/**
 * Why machines cannot run on a Docker engine, if so. Their addresses must be reachable from the host.
 * @param endpoint where the Docker CLI finds the engine
 * @param chosen DOCKER_HOST
 */
export function engineProblem(info: EngineInfo, endpoint: string, chosen = ""): string | undefined {
  if (info.OperatingSystem === "Docker Desktop") {
    return `Docker Desktop runs containers in a virtual machine of its own, where the cluster's addresses are unreachable. ${useLocal}`;
  }
  if (hasSecurityOption(info, "rootless")) {
    return `this Docker engine is rootless: its containers are in a private network, so the cluster's addresses are unreachable. ${useLocal}`;
  }
  if (!endpoint.startsWith("unix://")) {
    return `the Docker engine at ${endpoint} is remote, so the cluster's addresses are unreachable. ${useLocal}`;
  }
  if (!isDefaultEndpoint(endpoint, chosen)) {
    return `\`docker\` uses the engine at ${endpoint}, and Pulumi would use the one at ${defaultSocket}: run \`docker context use default\`, or set DOCKER_HOST=${endpoint}.`;
  }
  if (hasSecurityOption(info, "no-new-privileges")) {
    return 'this Docker engine sets "no-new-privileges" for all containers, so sudo cannot work in the machines. Remove it from /etc/docker/daemon.json, and restart Docker.';
  }
  return undefined;
}

/** Throws when machines cannot run on the Docker engine in use. */
export async function checkEngine(): Promise<void> {
  const problem = engineProblem(await dockerInfo(), (await dockerContext()).endpoint, process.env.DOCKER_HOST);
  if (problem) throw new Error(problem);
}

/** Throws when the engine's processor cannot run machines. Emulation is enough to build images, but not for this. */
export async function checkArchitecture(): Promise<void> {
  const { Architecture: architecture } = await dockerInfo();
  if (architecture === "x86_64") return;
  throw new Error(
    `Apache Mesos is published for x86-64 only, so a cluster on Docker cannot run on this ${architecture} engine. ${useCloud}`,
  );
}

/** @param runsMachines whether the host is to run a cluster on Docker */
export function checkPlatform(runsMachines = false): void {
  const { platform } = process;
  if (platform === "linux" || (platform === "darwin" && !runsMachines)) return;
  if (platform === "darwin") throw new Error(`a cluster on Docker needs Linux, and this is macOS. ${useCloud}`);
  const instead = platform === "win32" ? "Windows: use WSL2" : `${platform}: use a Linux virtual machine`;
  throw new Error(`Drover runs on Linux and macOS, and this is ${instead}. See docs/laptops.md.`);
}

/**
 * AppArmor profiles of programs that machines also run, by file name in /etc/apparmor.d. In an unconfined container, a
 * host profile attaches to any program with a matching path.
 */
const sharedPrograms: Readonly<Record<string, string>> = {
  "unix-chkpwd": "unix_chkpwd, which logins use",
  "usr.sbin.haproxy": "haproxy, the cluster's proxies",
  "usr.sbin.sshd": "sshd, which Drover connects to",
};

/** A hint for machines that do not become ready, if AppArmor could be the cause. */
export function appArmorHint(profiles: readonly string[], disabled: readonly string[] = []): string | undefined {
  const found = profiles.filter((profile) => sharedPrograms[profile] && !disabled.includes(profile));
  if (found.length === 0) return undefined;
  const programs = found.map((profile) => sharedPrograms[profile]).join("; ");
  const commands = found.map((profile) => `sudo aa-disable /etc/apparmor.d/${profile}`).join("; ");
  return `The host's AppArmor profiles also confine programs inside the machines: ${programs}. If \`sudo dmesg | grep DENIED\` names one, disable it: ${commands}`;
}

/** {@link appArmorHint} for the host. */
export function appArmorHintHere(): string | undefined {
  const list = (folder: string) => (existsSync(folder) ? readdirSync(folder) : []);
  return appArmorHint(list("/etc/apparmor.d"), list("/etc/apparmor.d/disable"));
}
