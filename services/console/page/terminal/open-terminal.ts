export interface TerminalHandlers {
  onOpen(): void;
  onEnd(reason: string): void;
  /** The user pressed Shift+Escape to move the focus out. The shell receives all other keys. */
  onLeave(): void;
}

/** Renders a terminal that is connected to a WebSocket. @returns a function that closes both */
export type OpenTerminal = (element: HTMLElement, address: URL, handlers: TerminalHandlers) => () => void;

declare global {
  /** Set by `main.ts`. */
  var openTerminal: OpenTerminal | undefined;
}

/** A separate script, because it is several times the size of the page. It is loaded with the first shell. */
const program = "/_drover/terminal.js";

/** Uses a script element, because a failed dynamic `import` cannot be retried. @throws Error if loading fails */
export async function loadTerminal(): Promise<OpenTerminal> {
  if (!globalThis.openTerminal) {
    await new Promise((resolve, reject) => {
      const script = document.createElement("script");
      script.src = program;
      script.onload = resolve;
      script.onerror = () => reject(new Error("Cannot load the terminal. Open the shell again."));
      document.head.append(script);
    });
  }
  if (!globalThis.openTerminal) throw new Error(`${program} did not define openTerminal`);
  return globalThis.openTerminal;
}
