import { type Node as JsonNode, type ParseError, parseTree, printParseErrorCode } from "jsonc-parser";
import { type Document, isAlias, isMap, isNode, isScalar, isSeq, parseAllDocuments, type YAMLError } from "yaml";
import { DefinitionError, noBreakSpace, type Path, type Problem } from "./problem";

/** The JSON limits are those of Marathon's API. YAML takes far longer to parse. */
export const limits = { jsonBytes: 16 * 2 ** 20, yamlBytes: 2 ** 20, depth: 200, values: 500_000 };

/** A parsed JSON or YAML document. */
export interface Source {
  value: unknown;
  /** The line of a value, or of its closest ancestor that exists. */
  lineOf(path: Path): number;
  /** A number or boolean as it was written: `1.10`, not `1.1`. */
  spellingOf(path: Path): string | undefined;
}

type LineAt = (offset: number) => number;
type Reject = (message: string, offset?: number) => never;

const tooDeep = `nested more than ${limits.depth} levels deep`;

/**
 * Parses JSON, with comments and trailing commas, or YAML with any number of documents. The content decides which.
 * @throws DefinitionError for a syntax error or an exceeded limit
 */
export function parseText(file: string, input: string): { sources: Source[]; warnings: Problem[] } {
  const text = input.replace(/^\ufeff/, "").replace(/\r\n?/g, "\n");
  const lineAt = lineFinder(text);
  const reject: Reject = (message, offset) => {
    throw new DefinitionError(file, [{ message, ...(offset !== undefined && { line: lineAt(offset) }) }]);
  };
  if (text.includes("\0")) reject("the file is not text. Save it as UTF-8");
  if (/^\s*```/.test(text)) reject("remove the Markdown code fence (```) around the definition", text.indexOf("`"));
  const isJson = /^\s*[{[/]/.test(text) && !/\.ya?ml$/i.test(file);
  const maxBytes = isJson ? limits.jsonBytes : limits.yamlBytes;
  if (text.length > maxBytes) reject(`${isJson ? "JSON" : "YAML"} files are limited to ${maxBytes / 2 ** 20} MiB`);
  return isJson ? parseJson(text, lineAt, reject) : parseYaml(text, lineAt, reject);
}

function lineFinder(text: string): LineAt {
  let starts: number[] | undefined;
  return (offset) => {
    starts ??= Array.from(text.matchAll(/\n/g), ({ index }) => index + 1);
    let [low, high] = [0, starts.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((starts[middle] ?? 0) <= offset) low = middle + 1;
      else high = middle;
    }
    return low + 1;
  };
}

function lineOf(text: string, offset: number): string {
  const end = text.indexOf("\n", offset);
  return text.slice(text.slice(0, offset).lastIndexOf("\n") + 1, end < 0 ? undefined : end);
}

/** A cause of a syntax error that parsers do not recognize. @param token the text that the parser stopped at */
function commonCause(token: string, line: string): string | undefined {
  if (/[\u00a0\u2007\u202f]/.test(token)) return `the line has ${noBreakSpace}`;
  if (/[\u200b-\u200d\u2060\ufeff]/.test(token)) return "the line has an invisible character. Type it again";
  if (/^(-?Infinity|NaN|None|undefined|True|False)$/.test(token)) return `${token} is not a JSON value`;
  if (/^(<{7}|={7}|>{7})/.test(line)) return "the file has an unresolved merge conflict";
  const unquoted = line.replace(/"[^"]*"/g, "");
  return /\{\{|\{%|\$\{|<%/.test(unquoted)
    ? "the line has a template's placeholder. Fill in the template first, or put the value in quotes"
    : undefined;
}

const jsonErrors: Record<string, string> = {
  InvalidSymbol: 'unexpected text. Strings and field names need straight double quotes (")',
  InvalidNumberFormat: "invalid number",
  PropertyNameExpected: "expected a field name in double quotes",
  ValueExpected: "expected a value",
  ColonExpected: "expected a colon",
  CommaExpected: "expected a comma before this value or field",
  CloseBraceExpected: "expected a closing }",
  CloseBracketExpected: "expected a closing ]",
  EndOfFileExpected: "unexpected text after the definition. Put several definitions in a list: [{…}, {…}]",
  UnexpectedEndOfComment: "the comment is not closed",
  UnexpectedEndOfString: "the string is not closed on this line",
  InvalidEscapeCharacter: "invalid escape sequence. Write a backslash as \\\\",
  InvalidCommentToken: "a comment must start with // or /*",
  UnexpectedEndOfNumber: "invalid number",
  InvalidUnicode: "\\u must be followed by four hex digits. Write a backslash as \\\\",
  InvalidCharacter: "control character in a string. Write a tab as \\t",
};

/** Checks the limits first, because the parser is recursive. */
function checkJsonLimits(text: string, reject: Reject): void {
  let [depth, values] = [0, 0];
  for (let at = 0; at < text.length; at++) {
    const char = text[at];
    if (char === '"') {
      for (at++; at < text.length && text[at] !== '"' && text[at] !== "\n"; at++) if (text[at] === "\\") at++;
    } else if (char === "/" && (text[at + 1] === "/" || text[at + 1] === "*")) {
      at = text.indexOf(text[at + 1] === "/" ? "\n" : "*/", at + 2) + (text[at + 1] === "/" ? 0 : 1);
      if (at <= 0) return;
    } else if (char === "]" || char === "}") depth = Math.max(0, depth - 1);
    else if (char === "[" || char === "{" || char === ",") {
      if (char !== "," && ++depth > limits.depth) reject(tooDeep, at);
      if (++values > limits.values) reject(`files are limited to ${limits.values} values`);
    }
  }
}

function parseJson(text: string, lineAt: LineAt, reject: Reject): { sources: Source[]; warnings: Problem[] } {
  checkJsonLimits(text, reject);
  const errors: ParseError[] = [];
  let root: JsonNode | undefined;
  try {
    root = parseTree(text, errors, { allowTrailingComma: true, allowEmptyContent: true });
  } catch (error) {
    // Mismatched brackets can hide the depth from the check above.
    if (errors.length === 0) throw error;
  }
  if (errors[0]) {
    const code = printParseErrorCode(errors[0].error);
    const { offset, length } = errors[0];
    const cause = commonCause(text.slice(offset, offset + length), lineOf(text, offset));
    reject(`invalid JSON: ${cause ?? jsonErrors[code] ?? "unexpected text"}`, offset);
  }
  if (!root) return { sources: [], warnings: [] };
  const top = root;
  const warnings: Problem[] = [];
  const members = new Map<JsonNode, Map<string, JsonNode>>();
  const toValue = (node: JsonNode): unknown => {
    if (node.type === "array") return node.children?.map(toValue);
    if (node.type !== "object") return node.value;
    const fields = new Map<string, JsonNode>();
    for (const { children: [key, value] = [], offset } of node.children ?? []) {
      if (!key || !value) continue;
      if (fields.has(key.value))
        warnings.push({ line: lineAt(offset), field: key.value, message: "given twice; the last value is used" });
      fields.set(key.value, value);
    }
    members.set(node, fields);
    return Object.fromEntries([...fields].map(([key, value]) => [key, toValue(value)]));
  };
  const closest = (path: Path): JsonNode => {
    let node = top;
    for (const part of path) {
      const next = typeof part === "number" ? node.children?.[part] : members.get(node)?.get(part);
      if (!next) break;
      node = next;
    }
    return node;
  };
  const source: Source = {
    value: toValue(top),
    lineOf: (path) => {
      const node = closest(path);
      return lineAt((node.parent?.type === "property" ? node.parent : node).offset);
    },
    spellingOf: (path) => {
      const { offset, length } = closest(path);
      return text.slice(offset, offset + length);
    },
  };
  return { sources: [source], warnings };
}

const quoteIt = "Put the value in quotes";
const misaligned = "the indentation does not match the lines around it";

/** The parser's own messages speak of its options and of the specification's terms. */
const yamlErrors: Partial<Record<YAMLError["code"], string>> = {
  BAD_DQ_ESCAPE: "invalid escape sequence. Use single quotes, or write a backslash as \\\\",
  BAD_INDENT: `${misaligned}, or a bracket is not closed`,
  BAD_SCALAR_START: `a value cannot start with this character. ${quoteIt}`,
  BLOCK_AS_IMPLICIT_KEY: `the value contains ": ", or the next line is indented too far. ${quoteIt}, or align the line`,
  BLOCK_IN_FLOW: "a comma is missing between the brackets, or a value needs quotes",
  DUPLICATE_KEY: "the field is given twice",
  MULTILINE_IMPLICIT_KEY: 'expected "name: value", with a space after the colon',
  NON_STRING_KEY: "a field's name must be plain text",
  TAB_AS_INDENT: "the line is indented with a tab. Use spaces",
  TAG_RESOLVE_FAILED: `a word that starts with ! is a YAML tag, and is dropped. ${quoteIt}`,
};

function explainYaml({ code, message, pos }: YAMLError, text: string): string {
  const line = lineOf(text, pos[0]);
  return (
    (code !== "DUPLICATE_KEY" && commonCause(line, line)) ||
    yamlErrors[code] ||
    (/^Implicit map keys/.test(message) ? 'expected "name: value", with a space after the colon' : undefined) ||
    (/must start at the same column|without - indicator|indicator of/.test(message) ? misaligned : undefined) ||
    (/^Missing closing/.test(message) ? "a quote is not closed" : undefined) ||
    (code === "UNEXPECTED_TOKEN" ? `unexpected text. Check the indentation, or put the whole value in quotes` : message)
  );
}

/** The parser throws these while it resolves aliases. */
function explainAlias({ message }: Error): string {
  const [, name] = /^Unresolved alias.*: (.*)$/s.exec(message) ?? [];
  if (name !== undefined) return `*${name} refers to no anchor above it. If it is text, put it in quotes`;
  if (/alias count/.test(message)) return "aliases (*name) are repeated too often";
  return /^Merge sources/.test(message) ? "<< must be followed by an alias of an object, such as *defaults" : message;
}

function parseYaml(text: string, lineAt: LineAt, reject: Reject): { sources: Source[]; warnings: Problem[] } {
  const warnings: Problem[] = [];
  try {
    const documents = parseAllDocuments(text, { merge: true, prettyErrors: false, stringKeys: true });
    const sources = documents.map((document): Source => {
      const [error] = document.errors;
      if (error && /call stack/.test(error.message)) reject(tooDeep, error.pos[0]);
      if (error) reject(`invalid YAML: ${explainYaml(error, text)}`, error.pos[0]);
      for (const { code, message, pos } of document.warnings) {
        warnings.push({ line: lineAt(pos[0]), message: yamlErrors[code] ?? message });
      }
      const value: unknown = document.toJS();
      if (isDeeperThan(value, limits.depth)) reject(tooDeep);
      return {
        value,
        lineOf: (path) => lineAt(closestYaml(document, path).offset),
        spellingOf: (path) => {
          const { node } = closestYaml(document, path);
          return isScalar(node) ? node.source : undefined;
        },
      };
    });
    return { sources: sources.filter(({ value }) => value !== null), warnings };
  } catch (error) {
    if (error instanceof DefinitionError) throw error;
    return reject(error instanceof RangeError ? tooDeep : `invalid YAML: ${explainAlias(error as Error)}`);
  }
}

/** Also catches an alias that contains itself. */
function isDeeperThan(value: unknown, depth: number): boolean {
  if (typeof value !== "object" || value === null) return false;
  return depth === 0 || Object.values(value).some((each) => isDeeperThan(each, depth - 1));
}

function closestYaml(document: Document, path: Path): { node: unknown; offset: number } {
  const resolved = (node: unknown): unknown => (isAlias(node) ? node.resolve(document) : node);
  /** A map's own entry, or one that `<<` merges into it. */
  const entry = (node: unknown, name: string): { key: unknown; value: unknown } | undefined => {
    if (isSeq(node)) return node.items.map((item) => entry(resolved(item), name)).find(Boolean);
    if (!isMap(node)) return undefined;
    const named = (wanted: string) => node.items.find(({ key }) => isScalar(key) && key.source === wanted);
    return named(name) ?? entry(resolved(named("<<")?.value), name);
  };
  let found = { node: document.contents as unknown, offset: document.contents?.range?.[0] ?? 0 };
  for (const part of path) {
    const item = typeof part === "number" && isSeq(found.node) ? found.node.items[part] : undefined;
    const next = typeof part === "number" ? { key: item, value: item } : entry(found.node, part);
    if (!next || !isNode(next.key)) break;
    found = { node: resolved(next.value), offset: next.key.range?.[0] ?? found.offset };
  }
  return found;
}
