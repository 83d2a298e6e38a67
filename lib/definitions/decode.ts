import type { Problem } from "./problem";

/** Detects UTF-16 by its byte order mark, or by the zero byte of the first character, which is ASCII. */
function utf16Encoding([first, second]: Uint8Array): string | undefined {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return "utf-16le";
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return "utf-16be";
  return undefined;
}

/** Decodes UTF-8 or UTF-16. Anything else is read as Windows-1252, with a warning because that is a guess. */
export function decodeText(bytes: Uint8Array): { text: string; warnings: Problem[] } {
  const utf16 = utf16Encoding(bytes);
  if (utf16) return { text: new TextDecoder(utf16).decode(bytes), warnings: [] };
  try {
    return { text: new TextDecoder("utf-8", { fatal: true }).decode(bytes), warnings: [] };
  } catch {
    const before = new TextDecoder().decode(bytes).split("\ufffd", 1)[0] ?? "";
    const message = "the file is not UTF-8, and was read as Windows-1252. Save it as UTF-8";
    // Some Node.js releases decode Windows-1252 as Latin-1 unless they stream.
    const text = new TextDecoder("windows-1252").decode(bytes, { stream: true });
    return { text, warnings: [{ line: before.split("\n").length, message }] };
  }
}
