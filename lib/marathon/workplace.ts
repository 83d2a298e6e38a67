import type { Dial } from "../http/tunnel";
import type { MarathonClient } from "./client";

/** A cluster as those see it who work with its apps. */
export interface Workplace {
  marathon: MarathonClient;
  /** Ways into the cluster's network. */
  link: { dial: Dial };
  /** The name of the machine that has an address; the address itself where it has none that is known. */
  machineName(address: string): string;
}
