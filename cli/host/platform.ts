import { existsSync, readdirSync } from "node:fs";
import { type DockerInfo, dockerInfo } from "./docker-info";
import { exec } from "./exec";

export type EngineInfo = Pick<DockerInfo, "OperatingSystem" | "SecurityOptions">;

/** The socket that Pulumi's docker plugin uses, whatever context the Docker CLI is in. */
const defaultSocket = "unix:///var/run/docker.sock";

const useLocal =
  "Use a local Docker engine (`sudo apt-get install docker.io`, then `docker context use default`), or a Linux virtual machine: docs/docker.md.";

/**
 * Why machines cannot run on a Docker engine, if so. Their addresses must be reachable from the host.
 * @param endpoint where the Docker CLI finds the engine
 * @param chosen DOCKER_HOST
 */
export function engineProblem(info: EngineInfo, endpoint: string, chosen?: string): string | undefined {
  if (info.OperatingSystem === "Docker Desktop") {
    return `Docker Desktop runs containers in a virtual machine of its own, where the cluster's addresses are unreachable. ${useLocal}`;
  }
  if (info.SecurityOptions?.some((option) => option.startsWith("name=rootless"))) {
    return `this Docker engine is rootless: its containers are in a private network, so the cluster's addresses are unreachable. ${useLocal}`;
  }
  if (!endpoint.startsWith("unix://")) {
    return `the Docker engine at ${endpoint} is remote, so the cluster's addresses are unreachable. ${useLocal}`;
  }
  if (endpoint !== (chosen || defaultSocket)) {
    return `\`docker\` uses the engine at ${endpoint}, and Pulumi would use the one at ${defaultSocket}: run \`docker context use default\`, or set DOCKER_HOST=${endpoint}.`;
  }
  return undefined;
}

/** Throws when machines cannot run on the Docker engine in use. */
export async function checkEngine(): Promise<void> {
  const inspect = ["context", "inspect", "--format", "{{.Endpoints.docker.Host}}"];
  const endpoint = (await exec("docker", inspect, { timeoutMs: 30_000 })).trim();
  const problem = engineProblem(await dockerInfo(), endpoint, process.env.DOCKER_HOST);
  if (problem) throw new Error(problem);
}

/** Why Drover cannot run on a value of `process.platform`, if so. */
export function platformProblem(platform: string): string | undefined {
  if (platform === "linux") return undefined;
  const name = platform === "darwin" ? "macOS" : platform;
  return `Drover runs on Linux, and this is ${name}: use a Linux virtual machine with 8 GB of memory or more. See docs/docker.md.`;
}

/**
 * AppArmor profiles of programs that machines also run, by file name in /etc/apparmor.d. In an unconfined container, a
 * host profile attaches to any program with a matching path.
 */
const sharedPrograms: Readonly<Record<string, string>> = {
  "unix-chkpwd": "unix_chkpwd, which logins use",
  "usr.sbin.named": "named, the cluster's DNS server",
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
