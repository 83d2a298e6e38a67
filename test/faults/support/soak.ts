/** `DROVER_TEST_SOAK=1` repeats random faults more often, which adds about an hour. The nightly workflow sets it. */
export const isSoak = Boolean(process.env.DROVER_TEST_SOAK);
