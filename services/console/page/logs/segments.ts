import Anser from "anser";

/** A run of log text with one style. */
export interface Segment {
  text: string;
  /** CSS classes. */
  classes: string;
  isMatch?: boolean;
}

/** Window titles, hyperlinks and character set selections. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: escape sequences consist of them
const otherSequences = /\x1b\][^\x07\x1b]*(?:\x07|\x1b\\)|\x1b[()][0-9A-Z]/g;

const controlCharacters = /[^\P{Cc}\t\n]/gu;

/**
 * Splits text at its ANSI escape sequences and drops them. The 16 basic text colours, bold, dim, italic and underline
 * become classes. The result is never HTML.
 */
export function parseAnsi(text: string): Segment[] {
  const parts = Anser.ansiToJson(text.replace(otherSequences, ""), { use_classes: true, remove_empty: true });
  return parts.map(({ content, fg, decorations }) => ({
    text: content.replace(controlCharacters, ""),
    classes: [fg?.replace("bright-", ""), ...decorations.map((name) => `ansi-${name}`)].filter(Boolean).join(" "),
  }));
}

/** Splits segments at each case-insensitive match of `query`, even across a colour change. Undefined without a match. */
export function highlight(segments: readonly Segment[], query: string): readonly Segment[] | undefined {
  if (query === "") return segments;
  const pattern = new RegExp(query.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"), "gi");
  const plain = segments.map(({ text }) => text).join("");
  // Matches alternately start and end at these offsets.
  const edges = [...plain.matchAll(pattern)].flatMap(({ index, 0: match }) => [index, index + match.length]);
  if (edges.length === 0) return undefined;
  const result: Segment[] = [];
  let [offset, passed] = [0, 0];
  for (const { text, classes } of segments) {
    const end = offset + text.length;
    while (offset < end) {
      while (edges[passed] === offset) passed++;
      const next = Math.min(end, edges[passed] ?? end);
      result.push({ text: plain.slice(offset, next), classes, isMatch: passed % 2 === 1 });
      offset = next;
    }
  }
  return result;
}
