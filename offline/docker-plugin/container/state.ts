import type { ContainerInspectInfo } from "dockerode";
import type { ContainerInputs } from "../schema/container";

/** A container in Pulumi's state: its inputs and the values read back. */
export type ContainerState = Partial<ContainerInputs> & { exitCode?: number; containerLogs?: string };

/** The inspect response, with the fields that dockerode's types lack. */
export interface ContainerInfo extends ContainerInspectInfo {
  Config: ContainerInspectInfo["Config"] & { StopSignal?: string; StopTimeout?: number };
  NetworkSettings: ContainerInspectInfo["NetworkSettings"] & { Bridge?: string };
}
