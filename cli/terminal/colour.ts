import { inspect } from "node:util";

/** Colours a text for standard output, where that is a terminal with colours. Node.js heeds NO_COLOR. */
export function coloured(colour: "green" | "red", text: string): string {
  if (!process.stdout.isTTY || !process.stdout.hasColors()) return text;
  const [begin, end] = inspect.colors[colour] ?? [];
  return `\x1b[${begin}m${text}\x1b[${end}m`;
}
