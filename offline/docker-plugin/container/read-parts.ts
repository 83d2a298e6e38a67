import type { ContainerInspectInfo, HealthConfig, HostConfig } from "dockerode";
import type { ContainerInputs } from "../schema/container";
import { formatDuration } from "../schema/rules";

/** A container in Pulumi's state: its inputs and the values read back. */
export type ContainerState = Partial<ContainerInputs> & { exitCode?: number; containerLogs?: string };

/** The inspect response, with the fields that dockerode's types lack. */
export interface ContainerInfo extends ContainerInspectInfo {
  Config: ContainerInspectInfo["Config"] & { StopSignal?: string; StopTimeout?: number };
  NetworkSettings: ContainerInspectInfo["NetworkSettings"] & { Bridge?: string };
}

// Converts lists and objects in the engine's response to the format of inputs. The engine omits or nulls empty values.

type Devices = NonNullable<ContainerInputs["devices"]>;

/** Omits `containerPath` where the program did not set it. */
export function devices(found: HostConfig["Devices"], given: Devices): object[] | undefined {
  const named = new Set(given.filter(({ containerPath }) => containerPath).map(({ hostPath }) => hostPath));
  return found?.map((device: { PathOnHost: string; PathInContainer: string; CgroupPermissions: string }) => ({
    hostPath: device.PathOnHost,
    containerPath: named.has(device.PathOnHost) ? device.PathInContainer : undefined,
    permissions: device.CgroupPermissions,
  }));
}

/** Durations are normalized: `1m0s`, never `60s`. */
export function healthcheck(check: HealthConfig): object {
  return {
    tests: check.Test,
    interval: formatDuration(check.Interval ?? 0),
    timeout: formatDuration(check.Timeout ?? 0),
    startPeriod: formatDuration(check.StartPeriod ?? 0),
    startInterval: formatDuration(check.StartInterval ?? 0),
    retries: check.Retries ?? 0,
  };
}

export function hosts(lines: string[] | null | undefined): object[] | undefined {
  return lines?.map((line) => line.split(":")).map(([host, ip]) => ({ host, ip }));
}

export function networkDatas(networks: ContainerInfo["NetworkSettings"]["Networks"]): object[] {
  return Object.entries(networks ?? {}).map(([networkName, endpoint]) => ({
    gateway: endpoint.Gateway,
    globalIpv6Address: endpoint.GlobalIPv6Address,
    globalIpv6PrefixLength: endpoint.GlobalIPv6PrefixLen,
    ipAddress: endpoint.IPAddress,
    ipPrefixLength: endpoint.IPPrefixLen,
    ipv6Gateway: endpoint.IPv6Gateway,
    macAddress: endpoint.MacAddress,
    networkName,
  }));
}

/** Sorted by internal port, regardless of the program's order. */
export function ports(found: ContainerInfo["NetworkSettings"]["Ports"]): object[] {
  const published = Object.entries(found ?? {}).flatMap(([key, bindings]) => {
    const [internal, protocol] = key.split("/");
    return (bindings ?? []).map(({ HostIp, HostPort }) => ({
      internal: Number(internal),
      external: Number(HostPort),
      ip: HostIp,
      protocol,
    }));
  });
  return published.sort((a, b) => a.internal - b.internal);
}

export function rates(found: { Path: string; Rate: number }[] | null | undefined): object[] | undefined {
  return found?.map(({ Path, Rate }) => ({ path: Path, rate: Rate }));
}

export function ulimits(found: HostConfig["Ulimits"]): object[] | undefined {
  return found?.map(({ Name, Hard, Soft }) => ({ name: Name, hard: Hard, soft: Soft }));
}
