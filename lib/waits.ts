// A machine that is frozen accepts connections and never responds, so every request to it lasts until its timeout. The
// clients announce what they wait for here, and the command reports the waits that last.

/** Is told when a wait begins. @returns what to call when it ends */
type WaitObserver = (peer: string) => () => void;

let observer: WaitObserver | undefined;

/** Sets this process's observer. */
export function observeWaits(next: WaitObserver | undefined): void {
  observer = next;
}

/** Announces the wait for a response that normally comes at once. @param peer completes "a response from" */
export function responseFrom<T>(peer: string, response: Promise<T>): Promise<T> {
  return observer ? response.finally(observer(peer)) : response;
}
