/** The default and the maximum of `drover:readyTimeoutSeconds`. */
export const readyTimeout = { defaultSeconds: 300, maxSeconds: 3600 } as const;

/**
 * A timeout for one step on a machine, in any unit. It grows in proportion when `drover:readyTimeoutSeconds` exceeds its
 * default, so that one setting accommodates slow machines.
 */
export function scaledTimeout(byDefault: number, readyTimeoutSeconds: number): number {
  return Math.ceil(byDefault * Math.max(1, readyTimeoutSeconds / readyTimeout.defaultSeconds));
}
