import type { Dial } from "../http/tunnel";
import type { MarathonClient } from "./client";

/** The access to a cluster that operations on apps need. */
export interface ClusterAccess {
  marathon: MarathonClient;
  /** Opens connections into the cluster's network. */
  link: { dial: Dial };
  /** The name of the machine with an address, or the address if it is unknown. */
  machineName(address: string): string;
}
