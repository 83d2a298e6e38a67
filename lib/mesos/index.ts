// The public API of `drover/framework`: a client for the Mesos v1 scheduler API.
export { createMasterDetector, type LeadingMaster, type MasterDetector } from "./master-detector";
export { SchedulerDriver, type SchedulerListener, type SchedulerOptions } from "./scheduler";
export { MesosHttpError } from "./stream";
export { plainResources, type Taken, takePorts, takeScalar } from "./take-resources";
export * from "./types";
