import { useEffect, useRef, useState } from "preact/hooks";
import { call } from "../api";

/** A failed request is repeated after this long. */
const retryMs = 2_000;

/**
 * Fetches JSON, and fetches it again whenever `version` changes. Requests never overlap.
 * @param pauseMs the minimum time between two requests
 */
export function useFetch<T>(path: string, version?: unknown, pauseMs = 300): { value?: T; error?: Error } {
  const [state, setState] = useState<{ value?: T; error?: Error }>({});
  const refresh = useRef(() => {});
  useEffect(() => {
    let [isMounted, isStale, isBusy] = [true, false, false];
    refresh.current = async () => {
      isStale = true;
      if (isBusy) return;
      isBusy = true;
      while (isMounted && isStale) {
        isStale = false;
        const next: { value?: T; error?: Error } = await call<T>("GET", path).then(
          (value) => ({ value }),
          (error: Error) => ({ error }),
        );
        if (isMounted) setState((known) => ({ ...known, error: undefined, ...next }));
        if (next.error) isStale = true;
        await new Promise((resolve) => setTimeout(resolve, next.error ? retryMs : pauseMs));
      }
      isBusy = false;
    };
    return () => {
      isMounted = false;
    };
  }, [path]);
  useEffect(() => void refresh.current(), [path, version]);
  return state;
}

/** A counter that increases at an interval. As the `version` of {@link useFetch}, it polls. */
export function useTicks(everyMs: number): number {
  const [ticks, setTicks] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => setTicks((last) => last + 1), everyMs);
    return () => clearInterval(timer);
  }, [everyMs]);
  return ticks;
}
