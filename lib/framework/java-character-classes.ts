/** Whether a character belongs to a class. */
export type CharTest = (character: string) => boolean;

/** Java's `\d`, `\s`, `\w`, `\h` and `\v`. */
export const escapedClasses: Readonly<Record<string, RegExp>> = {
  d: /\d/,
  s: /[ \t-\r]/,
  w: /\w/,
  h: /[\t\p{Zs}]/u,
  v: /[\n-\r\x85\u2028\u2029]/,
};

/** The names in `\p{…}` that JavaScript lacks or defines differently. POSIX classes are ASCII only in Java. */
const javaProperties = new Map(
  Object.entries({
    ...{ Lower: "a-z", Upper: "A-Z", Alpha: "a-zA-Z", Digit: "0-9", Alnum: "a-zA-Z0-9", XDigit: "0-9a-fA-F" },
    ...{
      Punct: "!-/:-@\\[-`{-~",
      Graph: "!-~",
      Print: " -~",
      Blank: " \\t",
      Space: " \\t-\\r",
      Cntrl: "\\0-\\x1f\\x7f",
    },
    ...{ javaLowerCase: "\\p{Lowercase}", javaUpperCase: "\\p{Uppercase}", javaWhitespace: "\\s" },
    ...{ javaDigit: "\\p{Nd}", javaLetter: "\\p{L}", javaLetterOrDigit: "\\p{L}\\p{Nd}" },
    ...{ IsDigit: "\\p{Nd}", IsAlnum: "\\p{Alphabetic}\\p{Nd}", IsWhiteSpace: "\\s", InBasicLatin: "\\p{ASCII}" },
  }),
);

/**
 * The class `\p{name}`: a POSIX or `java…` class, or a Unicode category, property or script.
 * @throws SyntaxError if the name is unknown
 */
export function propertyTest(name: string, ignoresCase: boolean): CharTest {
  const known = javaProperties.get(name);
  if (known === undefined && !/^[\w=]+$/.test(name)) throw new SyntaxError(`unknown character property ${name}`);
  const flags = ignoresCase ? "iu" : "u";
  const bare = name
    .replace(/^Is/, "")
    .replace(/^script=/, "sc=")
    .replace(/^general_category=/, "gc=");
  let pattern: RegExp;
  try {
    pattern = new RegExp(`[${known ?? `\\p{${bare}}`}]`, flags);
  } catch {
    pattern = new RegExp(`\\p{Script=${bare}}`, flags);
  }
  return (character) => pattern.test(character);
}

/** A range of characters. Java's flag `i` applies to ASCII only, unless `u` or `U` is set too. */
export function literalTest(first: string, last: string, flags: string): CharTest {
  return (character) => {
    const ignoresCase = flags.includes("i") && (character < "\x80" || /u/i.test(flags));
    const variants = ignoresCase ? [character, character.toLowerCase(), character.toUpperCase()] : [character];
    return variants.some((each) => first <= each && each <= last);
  };
}
