import { type CharTest, escapedClasses, literalTest, propertyTest } from "./java-character-classes";

/** Escapes that match a position or a sequence. Attribute values have no line breaks, so all anchors are alike. */
const sequences: Readonly<Record<string, string>> = {
  ...{ A: "^", G: "^", Z: "$", z: "$", b: "\\b", B: "\\B", X: "[^]" },
  R: "(?:\\r\\n|[\\n-\\r\\x85\\u2028\\u2029])",
};

const controls: Readonly<Record<string, string>> = { t: "\t", n: "\n", r: "\r", f: "\f", a: "\x07", e: "\x1b" };

/**
 * Translates a `java.util.regex.Pattern` into a JavaScript pattern without flags, which V8 can run in linear time.
 * The result is valid only for texts of the characters in `alphabet`: each character class becomes a list of those.
 * @throws SyntaxError if Java would reject the pattern
 */
export function translateJavaPattern(pattern: string, alphabet: string): string {
  const unquoted = pattern.replace(/\\Q(.*?)(?:\\E|$)|\\./gs, (whole, quoted?: string) =>
    quoted === undefined ? whole : escaped(quoted.split("")),
  );
  return new Translator(unquoted, [...new Set(alphabet.split(""))]).translate();
}

function escaped(characters: readonly string[]): string {
  return characters.map((each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, "0")}`).join("");
}

class Translator {
  private position = 0;
  /** The inline flags in effect, such as `i` and `x`. */
  private flags = "";
  /** The names of the capturing groups in their order; undefined for a group without one. */
  private readonly groups: (string | undefined)[] = [];
  private atomicGroups = 0;

  constructor(
    private readonly pattern: string,
    private readonly alphabet: readonly string[],
  ) {}

  translate(): string {
    const source = this.alternatives();
    if (this.position < this.pattern.length) throw new SyntaxError("unmatched )");
    return source;
  }

  private alternatives(): string {
    let source = "";
    while (!this.take(/(?=\)|$)/y)) {
      const flags = this.take(/\(\?([idmsuxU]*)(?:-([idmsuxU]*))?\)/y);
      if (flags) this.setFlags(flags);
      else source += this.take(/\|/y) ? "|" : this.quantified(this.atom());
    }
    return source;
  }

  private quantified(atom: string): string {
    const [, quantifier, mode = ""] = this.take(/([*+?]|\{\d+(?:,\d*)?\})([?+]?)/y) ?? [];
    if (quantifier === undefined) return atom;
    const repeated = `(?:${atom})${quantifier}`;
    return mode === "+" ? this.atomic(repeated) : repeated + mode;
  }

  /** JavaScript has no atomic groups, but it never backtracks into a lookahead. */
  private atomic(source: string): string {
    const name = `a${this.atomicGroups++}`;
    return `(?=(?<${name}>${source}))\\k<${name}>`;
  }

  private atom(): string {
    if (this.take(/\(/y)) return this.group();
    if (this.take(/\[/y)) return this.oneOf(this.characterClass());
    if (this.take(/\./y)) return this.flags.includes("s") ? "[^]" : ".";
    // Java lets a count, but no other quantifier, repeat nothing.
    if (this.take(/(?=\{\d+(?:,\d*)?\})/y)) return "";
    if (this.take(/(?=[*+?{])/y)) throw new SyntaxError("nothing to repeat");
    const [anchor, letter] = this.take(/[$^]|\\([AGZzbBXR])/y) ?? [];
    if (anchor) return letter ? (sequences[letter] ?? "") : anchor;
    const [reference, number, name] = this.take(/\\(?:([1-9])|k<(\w+)>)/y) ?? [];
    if (reference) return `\\k<g${number ?? this.groups.indexOf(name) + 1}>`;
    return this.oneOf(this.escapedClass() ?? this.range(this.character()));
  }

  private group(): string {
    const outerFlags = this.flags;
    const flags = this.take(/\?([idmsuxU]*)(?:-([idmsuxU]*))?:/y);
    if (flags) this.setFlags(flags);
    const [kind] = flags ? ["?:"] : (this.take(/\?(?:<?[=!]|>)/y) ?? []);
    const opening = kind ?? `?<g${this.groups.push(this.take(/\?<([a-zA-Z][a-zA-Z\d]*)>/y)?.[1])}>`;
    const source = this.alternatives();
    if (!this.take(/\)/y)) throw new SyntaxError("unclosed group");
    this.flags = outerFlags;
    return kind === "?>" ? this.atomic(source) : `(${opening}${source})`;
  }

  /** The rest of `[…]`, with nested classes and intersections. */
  private characterClass(): CharTest {
    const isNegated = this.take(/\^/y) !== undefined;
    const unions: CharTest[][] = [[]];
    // A `]` at the start is a literal.
    do {
      if (this.take(/&&/y)) unions.push([]);
      else unions.at(-1)?.push(this.classMember());
    } while (!this.take(/\]/y));
    const intersected = unions.filter((union) => union.length > 0);
    return (character) => intersected.every((union) => union.some((test) => test(character))) !== isNegated;
  }

  private classMember(): CharTest {
    const test = this.take(/\[/y) ? this.characterClass() : this.escapedClass();
    if (test) return test;
    const first = this.character();
    const last = this.take(/-(?![[\]])/y) ? this.character() : first;
    if (last < first) throw new SyntaxError("illegal character range");
    return this.range(first, last);
  }

  private escapedClass(): CharTest | undefined {
    const [found, letter, p, long, short] = this.take(/\\(?:([dswhvDSWHV])|([pP])(?:\{([^}]*)\}|(.)))/y) ?? [];
    if (found === undefined) return undefined;
    const test = letter
      ? (character: string) => escapedClasses[letter.toLowerCase()]?.test(character) === true
      : propertyTest(long ?? short ?? "", this.flags.includes("i"));
    return /[A-Z]/.test(letter ?? p ?? "") ? (character) => !test(character) : test;
  }

  private character(): string {
    const [code, hex, braced, unit, octal] =
      this.take(/\\(?:x([\da-fA-F]{2})|x\{([\da-fA-F]+)\}|u([\da-fA-F]{4})|0([0-3][0-7]{2}|[0-7]{1,2}))/y) ?? [];
    if (code) return String.fromCodePoint(Number.parseInt(hex ?? braced ?? unit ?? octal ?? "", octal ? 8 : 16));
    const [found, control, named, quoted] = this.take(/\\(?:c(.)|([tnrfae])|([^a-zA-Z\d]))|[^\\]/sy) ?? [];
    if (found === undefined) throw new SyntaxError("unsupported escape sequence or unclosed character class");
    if (control) return String.fromCharCode(control.charCodeAt(0) ^ 64);
    return controls[named ?? ""] ?? quoted ?? found;
  }

  private range(first: string, last = first): CharTest {
    return literalTest(first, last, this.flags);
  }

  private oneOf(test: CharTest): string {
    return `[${escaped(this.alphabet.filter(test))}]`;
  }

  private setFlags([, on = "", off = ""]: RegExpExecArray): void {
    this.flags = [...new Set(this.flags + on)].filter((flag) => !off.includes(flag)).join("");
  }

  /** Consumes the next token if it matches. The flag `x` allows white space and comments before it. */
  private take(token: RegExp): RegExpExecArray | undefined {
    if (this.flags.includes("x")) this.consume(/(?:\s|#.*)*/y);
    return this.consume(token);
  }

  private consume(token: RegExp): RegExpExecArray | undefined {
    token.lastIndex = this.position;
    const match = token.exec(this.pattern) ?? undefined;
    if (match) this.position = token.lastIndex;
    return match;
  }
}
