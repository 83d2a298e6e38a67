/**
 * When a slave that cannot reach ZooKeeper fences its volumes, as fractions of the session timeout T. A session expires
 * no earlier than T after the last *answered* request was sent. Nobody else can acquire the lease before then, so
 * fencing must finish first:
 *
 *     0       0.6 T                      0.8 T                     T
 *     last    stop containers, unmount   cut what still writes     the lease may be taken
 *     answer
 */
export const fenceAfter = 0.6;
export const cutAfter = 0.8;

/** The heartbeat interval. It is short enough that one lost answer does not matter. */
export const beatEvery = 0.1;

/** The required action when the last answered request was sent `unansweredMs` ago. */
export function stepAt(unansweredMs: number, sessionTimeoutMs: number): "hold" | "fence" | "cut" {
  if (unansweredMs >= cutAfter * sessionTimeoutMs) return "cut";
  return unansweredMs >= fenceAfter * sessionTimeoutMs ? "fence" : "hold";
}
