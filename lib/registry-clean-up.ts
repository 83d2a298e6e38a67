import type { Credentials } from "./credentials";

/** What the registry keeps in addition to the images that are referenced. */
export interface RegistryRetention {
  /** An image is deleted once nothing has referenced or tagged it for this long. */
  days: number;
  /** Only this many of a repository's newest tags count as references. Default: all. */
  tags?: number;
}

/** The input of `registry.cjs clean-up`, which a core machine runs because only it may read all definitions. */
export interface RegistryCleanUpSettings {
  retention: RegistryRetention;
  marathonUrls: readonly string[];
  /** Undefined when Chronos runs on Marathon. */
  chronosUrls?: readonly string[];
  /** For Marathon and Chronos. */
  credentials?: Credentials;
  /** The registry's push login. */
  writer: Credentials;
  /** The images of the cluster's own services. */
  serviceImages: readonly string[];
}

/** The program in the registry's image. */
export const registryProgram = "/usr/local/lib/drover/registry.cjs";
