// The package's public API. Everything else in this folder is internal.
export { App, type AppArgs, Group, Job, type JobArgs } from "./apps/workloads";
export { Cluster } from "./cluster";
export { type ClusterArgs, fromConfig } from "./cluster-args";
export type { ClusterOutputs } from "./outputs";
