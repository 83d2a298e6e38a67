import { waitFor } from "@drover/lib/test/wait";

/** Polls often enough to time an event. @throws Error after a minute */
export const until = <T>(what: string, check: () => Promise<T | undefined>) => waitFor(what, check, 60_000, 20);
