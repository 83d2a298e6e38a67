import { apiUrl } from "./api";

const retryMs = 1_500;

interface Subscriber {
  /** Called on each connect and reconnect. The server then sends its state from the start. */
  onOpen?(): void;
  onMessage(message: unknown): void;
  onLost?(): void;
}

/** Subscribes to an event stream, and reconnects whenever it closes. @returns a function that unsubscribes */
export function subscribe(path: string, { onOpen, onMessage, onLost }: Subscriber): () => void {
  let source: EventSource;
  let retry: ReturnType<typeof setTimeout>;
  const open = () => {
    source = new EventSource(apiUrl(path));
    source.onopen = () => onOpen?.();
    source.onmessage = ({ data }) => onMessage(JSON.parse(data));
    source.onerror = () => {
      // The browser's own retries stop at the first HTTP error.
      source.close();
      onLost?.();
      retry = setTimeout(open, retryMs);
    };
  };
  open();
  return () => {
    source.close();
    clearTimeout(retry);
  };
}
