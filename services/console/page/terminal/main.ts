import { FitAddon } from "@xterm/addon-fit";
import { Terminal } from "@xterm/xterm";
import style from "@xterm/xterm/css/xterm.css";
import type { OpenTerminal } from "./open-terminal";
import { addSheet, allowStyledSpans, withSheets } from "./styles";

addSheet().replaceSync(style);
allowStyledSpans();

globalThis.openTerminal = ((element, address, { onOpen, onEnd, onLeave }) => {
  const { color, backgroundColor, fontFamily } = getComputedStyle(element);
  const terminal = new Terminal({
    theme: { foreground: color, cursor: color, background: backgroundColor },
    fontFamily,
    fontSize: 14,
    minimumContrastRatio: 4.5,
    screenReaderMode: true,
  });
  const size = new FitAddon();
  terminal.loadAddon(size);
  const removeSheets = withSheets(() => terminal.open(element));
  size.fit();

  const socket = new WebSocket(address);
  socket.binaryType = "arraybuffer";
  const send = (data: string | Uint8Array<ArrayBuffer>) => {
    if (socket.readyState === WebSocket.OPEN) socket.send(data);
  };
  const sendSize = () => send(JSON.stringify({ columns: terminal.cols, rows: terminal.rows }));
  let reason = "Connection lost. Open the shell again.";
  socket.onopen = () => {
    sendSize();
    terminal.focus();
    onOpen();
  };
  socket.onmessage = ({ data }) => {
    if (typeof data === "string") reason = data;
    else terminal.write(new Uint8Array(data));
  };
  socket.onclose = () => {
    terminal.options.disableStdin = true;
    onEnd(reason);
  };
  const encoder = new TextEncoder();
  terminal.onData((text) => send(encoder.encode(text)));
  terminal.onBinary((text) => send(Uint8Array.from(text, (character) => character.charCodeAt(0))));
  terminal.onResize(sendSize);
  terminal.attachCustomKeyEventHandler(({ type, key, shiftKey }) => {
    const leaves = key === "Escape" && shiftKey;
    if (leaves && type === "keydown") onLeave();
    return !leaves;
  });
  const resizing = new ResizeObserver(() => size.fit());
  resizing.observe(element);
  return () => {
    resizing.disconnect();
    socket.onclose = null;
    socket.close();
    terminal.dispose();
    removeSheets();
  };
}) satisfies OpenTerminal;
