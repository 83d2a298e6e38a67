import { quotedWord } from "@drover/lib/haproxy";

/** What stands behind a backslash, outside of quotes and within double ones, and means something else there. */
const escapes: Readonly<Record<string, string>> = {
  ...{ n: "\n", r: "\r", t: "\t", " ": " ", "\\": "\\", "#": "#", '"': '"', "'": "'", $: "$" },
};

/** Words that mean the same with quotes and without. */
const plain = /^[A-Za-z0-9_.,:/=!{}()[\]%+*@-]+$/;

/** The words of a line as HAProxy reads them: quotes and escapes are gone, and so is what stands behind a `#`. */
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
  if (quote !== "") throw new Error(`a quote is not closed in '${line.trim()}'`);
  return word === undefined ? words : [...words, word];
}

/** The line that HAProxy reads as these words. @throws Error for control characters, line breaks among them */
export function writeWords(words: readonly string[]): string {
  return words.map((word) => (plain.test(word) ? word : quotedWord(word))).join(" ");
}

/**
 * A text with marathon-lb's placeholders filled in, `{healthCheckPath}` for instance; `{{` stands for `{`.
 * @throws Error that names a placeholder without a value
 */
export function fillIn(text: string, values: Readonly<Record<string, string | number>>): string {
  return text
    .replace(/(?<!\{)\{(\w+)\}/g, (_, name: string) => {
      const value = values[name];
      if (value === undefined) throw new Error(`{${name}} is not known here`);
      return String(value);
    })
    .replaceAll("{{", "{")
    .replaceAll("}}", "}");
}
