import type { ContainerInspectInfo } from "dockerode";
import type { ContainerInputs } from "../schema/container";

/** What Pulumi's state has of a container: its inputs, and what was read back of it. */
export type ContainerState = Partial<ContainerInputs> & { exitCode?: number; containerLogs?: string };

/** The engine's answer, with the fields that dockerode's types do not know. */
export interface ContainerInfo extends ContainerInspectInfo {
  Config: ContainerInspectInfo["Config"] & { StopSignal?: string; StopTimeout?: number };
  NetworkSettings: ContainerInspectInfo["NetworkSettings"] & { Bridge?: string };
}
