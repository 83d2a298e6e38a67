/** Why an app or a pod is not routed as requested. The route controller's `/health` lists these as `problems`. */
export interface RouteProblem {
  appId: string;
  message: string;
  /** False if the workload has no route at all, or lacks an address at which its clients expect it. */
  isServed: boolean;
}
