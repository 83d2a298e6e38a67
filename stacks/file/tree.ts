import {
  type Alias,
  type Document,
  isAlias,
  isMap,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  parseAllDocuments,
  type Scalar,
  type YAMLMap,
} from "yaml";
import { plainScalar, type ScalarValue, scalarProblem } from "./scalars";

/** A YAML value with aliases and merge keys resolved. The value of a map's entry has the line of its key. */
export type Tree = { line: number } & (
  | { entries: ReadonlyMap<string, Tree> }
  | { items: readonly Tree[] }
  /** `plain` is the text as written, when it has no quotes. */
  | { value: ScalarValue; plain?: string }
);

/** Far above any real file; they stop aliases that refer to themselves or multiply. */
const maxValues = 100_000;
const maxDepth = 32;

const standardTag = /^tag:yaml\.org,2002:(str|int|float|bool|null|map|seq)$/;

const syntaxAdvice: Readonly<Record<string, string>> = {
  TAB_AS_INDENT: "indent with spaces",
  MISSING_CHAR: "check the quotes, brackets and colons",
};

class TooLarge extends Error {}

class TreeBuilder {
  /** A set, since an anchor's problems recur at each of its aliases. */
  readonly problems = new Set<string>();
  /** Resolving an alias searches the whole document. */
  private readonly targets = new Map<Alias, unknown>();
  private values = 0;

  constructor(
    private readonly document: Document,
    private readonly lines: LineCounter,
  ) {}

  build(node: unknown, parentLine: number, depth: number): Tree {
    const line = this.lineOf(node) ?? parentLine;
    if (++this.values > maxValues || depth > maxDepth) {
      throw new TooLarge(
        `line ${line}: the file expands to more than ${maxValues} values or ${maxDepth} levels; check for aliases that repeat each other`,
      );
    }
    if (isAlias(node)) {
      const target = this.targets.get(node) ?? node.resolve(this.document);
      this.targets.set(node, target);
      if (!target) this.report(line, `*${node.source} has no anchor; define &${node.source} above it`);
      return this.build(target, line, depth + 1);
    }
    const tag = (node as Node | null | undefined)?.tag;
    if (tag && !standardTag.test(tag))
      this.report(line, `the tag ${tag} is not supported; remove it or quote the value`);
    if (isMap(node)) return { line, entries: this.entries(node, line, depth) };
    if (isSeq(node)) return { line, items: node.items.map((item) => this.build(item, line, depth + 1)) };
    return isScalar(node) ? scalar(node, line) : { line, value: null };
  }

  private entries(map: YAMLMap, mapLine: number, depth: number): Map<string, Tree> {
    const own = new Map<string, Tree>();
    for (const pair of map.items) {
      const key = this.build(pair.key, mapLine, depth + 1);
      const { line } = key;
      if (!("value" in key) || key.value === null) {
        this.report(line, "a key must be a name; check the colons and the indentation");
        continue;
      }
      const name = String(key.value);
      if (key.plain !== undefined && (key.plain !== name || scalarProblem(name))) {
        this.report(line, `YAML does not read the key ${key.plain} as it is written; write "${key.plain}"`);
      }
      const first = own.get(name);
      if (first) this.report(line, `${name} is already set in line ${first.line}; remove one of the two`);
      else own.set(name, { ...this.build(pair.value, line, depth + 1), line });
    }
    return this.merged(own);
  }

  /** Applies `<<`: the map's own keys win, then those of the earlier merged maps. */
  private merged(own: Map<string, Tree>): Map<string, Tree> {
    const merge = own.get("<<");
    if (!merge) return own;
    own.delete("<<");
    for (const part of "items" in merge ? merge.items : [merge]) {
      if (!("entries" in part)) this.report(merge.line, "<< merges maps only; point it at a map's anchor");
      else for (const [name, tree] of part.entries) if (!own.has(name)) own.set(name, tree);
    }
    return own;
  }

  private lineOf(node: unknown): number | undefined {
    const offset = (node as Node | null | undefined)?.range?.[0];
    return offset === undefined ? undefined : this.lines.linePos(offset).line;
  }

  private report(line: number, problem: string): void {
    this.problems.add(`line ${line}: ${problem}`);
  }
}

function scalar({ source = "", type, tag }: Scalar, line: number): Tree {
  const isText = tag === undefined ? type !== "PLAIN" : tag.endsWith(":str");
  return isText ? { line, value: source } : { line, value: plainScalar(source), plain: source };
}

/** Parses YAML as Pulumi does. There is no tree when there are problems, or when the text holds no value. */
export function parseTree(text: string): { tree?: Tree; problems: string[] } {
  const lines = new LineCounter();
  // The failsafe schema leaves scalars as text for `plainScalar`.
  const options = { schema: "failsafe", uniqueKeys: false, prettyErrors: false, lineCounter: lines };
  const documents = [...parseAllDocuments(text, options)];
  const at = (offset: number, problem: string) => ({ problems: [`line ${lines.linePos(offset).line}: ${problem}`] });
  // Later errors are mostly consequences of the first.
  const [error] = documents.flatMap(({ errors }) => errors);
  if (error) {
    const advice = syntaxAdvice[error.code] ?? "check the indentation and colons of this line and the next";
    return at(error.pos[0], `invalid YAML (${error.message}); ${advice}`);
  }
  const [document, ...others] = documents;
  const ignored = others.find(({ contents }) => contents && !(isScalar(contents) && contents.source === ""));
  if (ignored) return at(ignored.range[0], "a second YAML document starts here, which Pulumi ignores; remove the ---");
  if (!document?.contents) return { problems: [] };
  const builder = new TreeBuilder(document, lines);
  try {
    const tree = builder.build(document.contents, 1, 0);
    return builder.problems.size > 0 ? { problems: [...builder.problems] } : { tree, problems: [] };
  } catch (error) {
    if (error instanceof TooLarge) return { problems: [error.message] };
    throw error;
  }
}
