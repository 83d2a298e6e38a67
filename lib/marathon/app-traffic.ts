/** One proxy's traffic to an app since its last reload. */
export interface AppTraffic {
  /** HTTP requests, or connections for other protocols. */
  requests: number;
  /** 5xx responses and failed connections to tasks. */
  errors: number;
  /** The mean response time of the last 1,024 requests; 0 for other protocols. */
  answerMs: number;
}
