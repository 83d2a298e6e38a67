import type { Environment } from "../../stacks/environment";
import type { Billed } from "../cost/estimate";
import type { UserData } from "../model/user-data";
import type { Resource } from "../resource";

/** A cloud's rule for a name. */
export interface NameLimit {
  /** The input that holds the name. */
  key: string;
  pattern: RegExp;
  /** The rule in words, for messages. */
  allowed: string;
}

/** What rules know about a kind of resource. */
export interface Kind {
  /** The input that holds its tags. */
  tags?: "tags" | "metadata" | "labels";
  name?: NameLimit;
  /** Set for disks that may hold data. */
  volume?: {
    /** Inputs whose change replaces the volume. */
    fixed: readonly string[];
    /** The input with its size. Growing happens in place; shrinking replaces the volume. */
    size?: string;
  };
}

/** A machine or a scale set, as its inputs describe it. */
export interface CloudMachine {
  /** The number of machines. */
  count: number;
  zones: readonly string[];
  /** The cloud's name of its size. */
  size?: string;
  /** The version of its boot image, on clouds where images have versions. */
  imageVersion?: string;
  /** Undefined while it is unknown, or when there is none. */
  userData?: UserData;
  /** The names of other scripts that the cloud runs on it and stores unencrypted. */
  plaintextScripts?: readonly string[];
  /** The login settings outside user data. */
  cloudLogin: { password: boolean };
}

/** The ports that a firewall rule or a published port exposes. */
export interface Opening {
  /** The rule's name, for messages. */
  name: string;
  from: number;
  to: number;
  /** Networks in CIDR notation, or the cloud's keyword for any address. */
  sources: readonly string[];
}

/** How rules read the resources of one cloud's SDK. */
export interface CloudModel {
  /** By the last part of the type: "VirtualMachine". */
  kinds: Readonly<Record<string, Kind>>;
  /** Undefined if the resource is not a machine. */
  machine(resource: Resource): CloudMachine | undefined;
  openings(resource: Resource): Opening[];
  /** The billed items, except machine sizes. */
  billed(resource: Resource): Billed[];
  /** Reports unencrypted disks. */
  unencryptedDisks(resource: Resource, environment: Environment): string[];
  /** Reports a role or a credential that allows too much. `core` lists the core machines. */
  wideRights?(resource: Resource, core: readonly Resource[], environment: Environment): string[];
  /** The number of data disks that are deleted with a machine. */
  disksDeletedWithMachine(resource: Resource): number;
  /** Whether a resource is a public address, or assigns one to something other than a machine. */
  isPublicAddress(resource: Resource): boolean;
  /** Reports a slave that is reachable from the internet. */
  publicSlave(resource: Resource, environment: Environment): string[];
}

/**
 * The last part of a resource's type, without module and API version, which differ between releases of an SDK:
 * `sdk:compute/v20240701:VirtualMachine` is a VirtualMachine.
 */
export function kindOf({ type }: Resource): string {
  return type.split(":").pop() ?? "";
}

export const allPorts = { from: 0, to: 65_535 };
