import { expect, it } from "vitest";
import { highlight, parseAnsi } from "./segments";

const plain = (text: string) =>
  parseAnsi(text)
    .map((segment) => segment.text)
    .join("");

it("turns colours and decorations into classes", () => {
  expect(parseAnsi("a \x1b[1;31mb\x1b[0m \x1b[92mc")).toEqual([
    { text: "a ", classes: "" },
    { text: "b", classes: "ansi-red ansi-bold" },
    { text: " ", classes: "" },
    { text: "c", classes: "ansi-green" },
  ]);
});

it.each([
  ["markup", "<b>&amp;</b>", "<b>&amp;</b>"],
  ["cursor movement", "\x1b[2K\x1b[1Adone\r", "done"],
  ["a window title", "\x1b]0;title\x07text", "text"],
  ["a hyperlink", "\x1b]8;;https://a.example\x1b\\link\x1b]8;;\x1b\\", "link"],
  ["256 colours and true colour", "\x1b[38;5;208ma\x1b[38;2;1;2;3mb\x1b(B\x1b[m", "ab"],
  ["tabs and line breaks", "a\tb\n\x1b[31mc\nd", "a\tb\nc\nd"],
])("keeps only the text of %s", (_, text, expected) => {
  expect(plain(text)).toBe(expected);
});

it("highlights every match, ignoring case and colour changes", () => {
  const segments = highlight(parseAnsi("Er\x1b[31mror errorerror!"), "error") ?? [];
  expect(segments.map(({ text, isMatch }) => (isMatch ? `[${text}]` : text)).join("")).toBe(
    "[Er][ror] [error][error]!",
  );
});

it("searches for literal text, and not in escape sequences", () => {
  expect(highlight(parseAnsi("a.b (c"), ".b (")).toHaveLength(3);
  expect(highlight(parseAnsi("axb"), "a.b")).toBeUndefined();
  expect(highlight(parseAnsi("\x1b[31ma"), "31m")).toBeUndefined();
});
