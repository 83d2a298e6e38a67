import { useEffect, useRef, useState } from "preact/hooks";
import { apiUrl, idPath } from "../api";
import { loadTerminal } from "./open-terminal";

interface TaskShellProps {
  app: string;
  task: string;
  /** The instance's display name. */
  name: string;
  onClose: () => void;
}

/** A terminal with a shell in an instance. */
export function TaskShell({ app, task, name, onClose }: TaskShellProps) {
  const place = useRef<HTMLDivElement>(null);
  const close = useRef<HTMLButtonElement>(null);
  const [state, setState] = useState("Connecting…");
  useEffect(() => {
    const address = apiUrl(`shell/${idPath(app)}?task=${encodeURIComponent(task)}`);
    address.protocol = address.protocol.replace("http", "ws");
    let isMounted = true;
    let end = () => {};
    const connect = async () => {
      const openTerminal = await loadTerminal();
      if (!isMounted || !place.current) return;
      end = openTerminal(place.current, address, {
        onOpen: () => setState("Press Shift+Escape to leave the terminal."),
        onEnd: setState,
        onLeave: () => close.current?.focus(),
      });
    };
    connect().catch((error: Error) => setState(error.message));
    return () => {
      isMounted = false;
      end();
    };
  }, [app, task]);
  return (
    <section aria-label="Shell">
      <h3>Shell in {name}</h3>
      <div ref={place} class="shell" />
      <p class="actions">
        <button ref={close} type="button" onClick={onClose}>
          Close shell
        </button>
        <span role="status">{state}</span>
      </p>
    </section>
  );
}
