import type * as pulumi from "@pulumi/pulumi";
import type { ImageName, ServiceName } from "../../stacks/settings/services";
import type { users } from "../confinement";

/** A file that is mounted read-only and owned by the service's user. */
export interface ServiceFile {
  path: string;
  content: pulumi.Input<string>;
  /** Octal, "0644" by default. */
  permissions?: string;
}

/** One service on one machine. It is plain data, so tests can inspect it without a cloud. */
export interface ServiceSpec {
  name: ServiceName;
  image: ImageName;
  /** Default memory limit. */
  memoryMb: number;
  /** Default CPU limit, in cores. */
  cpus: number;
  /** Weight against the machine's other containers when its CPUs are busy. Docker's default is 1024. */
  cpuShares?: number;
  env: Readonly<Record<string, string>>;
  /** Default: the image's own. */
  command?: readonly string[];
  /** Default: nobody. */
  user?: keyof typeof users;
  /** All other capabilities are dropped. */
  capabilities?: readonly string[];
  files?: readonly ServiceFile[];
  /** Bind mounts, from the machine's path to the container's. The service's user becomes their owner. */
  folders?: Readonly<Record<string, string>>;
  /** Like `folders`, but they keep their owner. */
  mounts?: Readonly<Record<string, string>>;
  /** Writable folders in addition to /tmp. They start with the image's content and are deleted with the container. */
  writable?: readonly string[];
  /** A command that succeeds in the container when the member is healthy. Some health gates check more. */
  health: readonly string[];
  stopSignal?: string;
  /** How long the service keeps serving after the stop signal. Default 0. */
  noticeSeconds?: number;
}
