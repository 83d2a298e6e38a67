/** Why an app is not routed as requested. The route controller's `/health` lists these as `problems`. */
export interface RouteProblem {
  appId: string;
  message: string;
  /** False if the app has no route at all. */
  isServed: boolean;
}
