import { quotedWord } from "../haproxy";

/** HAProxy's backslash escapes, which apply outside quotes and in double quotes. */
const escapes: Readonly<Record<string, string>> = {
  ...{ n: "\n", r: "\r", t: "\t", " ": " ", "\\": "\\", "#": "#", '"': '"', "'": "'", $: "$" },
};

/** Words that need no quotes. */
const plain = /^[A-Za-z0-9_.,:/=!{}()[\]%+*@-]+$/;

/** Splits a line into words as HAProxy does, resolving quotes and escapes and dropping comments. */
export function readWords(line: string): string[] {
  const words: string[] = [];
  let word: string | undefined;
  let quote = "";
  for (let i = 0; i < line.length; i++) {
    const character = line[i] ?? "";
    if (character === "\\" && quote !== "'") {
      const escaped = line[++i] ?? "";
      word = (word ?? "") + (escapes[escaped] ?? `\\${escaped}`);
    } else if (quote !== "") {
      if (character === quote) quote = "";
      else word = (word ?? "") + character;
    } else if (character === '"' || character === "'") {
      quote = character;
      word ??= "";
    } else if (character === "#") {
      break;
    } else if (/\s/.test(character)) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else {
      word = (word ?? "") + character;
    }
  }
  if (quote !== "") throw new Error(`unclosed quote in '${line.trim()}'`);
  return word === undefined ? words : [...words, word];
}

/** The inverse of {@link readWords}. @throws Error for control characters, including line breaks */
export function writeWords(words: readonly string[]): string {
  return words.map((word) => (plain.test(word) ? word : quotedWord(word))).join(" ");
}

/**
 * Substitutes marathon-lb's placeholders, such as `{healthCheckPath}`. `{{` is an escaped `{`.
 * @throws Error that names a placeholder without a value
 */
export function fillIn(text: string, values: Readonly<Record<string, string | number>>): string {
  return text
    .replace(/(?<!\{)\{(\w+)\}/g, (_, name: string) => {
      const value = values[name];
      if (value === undefined) throw new Error(`unknown placeholder {${name}}`);
      return String(value);
    })
    .replaceAll("{{", "{")
    .replaceAll("}}", "}");
}
