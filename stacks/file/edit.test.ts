import fc from "fast-check";
import { expect, it } from "vitest";
import { deleteIn, getIn, type Path, setIn } from "./edit";

const file = `# The shop
config:
    slaves:   "2"   # enough
    zones: [a,b]

    slave:   # sizes
        cpus: 4
        # memoryMb: 1

    # Apps
    apps:
        web: {definition: web.json}
    admins:
    - ada # first
    - bob
    empty: # later
    pem: |
        one
        two

    token:
        secure: old # rotated in May
# The end
`;

it.each<[Path, unknown, string, string]>([
  [["slaves"], 3, '"2"   #', "3   #"],
  [["slaves"], { secure: "x" }, '   "2"   # enough', "   # enough\n        secure: x"],
  [["zones"], ["c"], "[a,b]", "[c]"],
  [["zones", 2], "c", "[a,b]", "[a,b, c]"],
  [["zones", 0], undefined, "[a,b]", "[b]"],
  [["zones", 1], undefined, "[a,b]", "[a]"],
  [["slave", "ports"], [1], "cpus: 4\n", "cpus: 4\n        ports: [1]\n"],
  [["slave", "cpus"], undefined, "   # sizes\n        cpus: 4", " {}   # sizes"],
  [["apps", "web", "secrets", "A"], { secure: "v1:x" }, "web.json}", 'web.json, secrets: { A: { secure: "v1:x" } }}'],
  [["apps", "db", "definition"], "db.json", "web.json}\n", "web.json}\n        db:\n            definition: db.json\n"],
  [["apps"], undefined, "    apps:\n        web: {definition: web.json}\n", ""],
  [["admins", 2], "eve", "- bob\n", "- bob\n    - eve\n"],
  [["admins", 0], undefined, "    - ada # first\n", ""],
  [["empty"], "010", "empty: #", 'empty: "010" #'],
  [["empty", "a"], "no", "# later\n", '# later\n        a: "no"\n'],
  [["pem"], "a\nb", "|\n        one\n        two", '"a\\nb"'],
  [["token"], { secure: "new" }, "old #", "new #"],
  [["drover:new"], true, "May\n", "May\n    drover:new: true\n"],
])("changing %j to %j touches no other byte", (path, value, before, after) => {
  const styles = [(text: string) => text, (text: string) => `\uFEFF${text.replaceAll("\n", "\r\n")}`];
  for (const style of styles) {
    const edit = value === undefined ? deleteIn : setIn;
    expect(edit(style(file), ["config", ...path], value)).toBe(style(file.replace(before, after)));
  }
});

it("keeps a last line without a line break that way", () => {
  expect(setIn("a:\n  b: 1", ["a", "c"], 2)).toBe("a:\n  b: 1\n  c: 2");
  expect(deleteIn("a:\n  b: 1\n  c: 2", ["a", "c"])).toBe("a:\n  b: 1");
});

it("changes an alias alone, and rejects a change that would reach other values", () => {
  const text = "a: &base { x: 1, z: 2 }\nb: *base\nc:\n  <<: *base\n";
  expect(setIn(text, ["b", "x"], 5)).toBe(text.replace("b: *base", "b:\n  x: 5\n  z: 2"));
  expect(setIn(text, ["c", "x"], 5)).toBe(`${text}  x: 5\n`);
  expect(() => setIn(text, ["a", "x"], 5)).toThrow("anchor");
  expect(() => deleteIn(text, ["c", "x"])).toThrow("anchor");
});

it("rejects a gap in a list, and a key of a list", () => {
  expect(() => setIn(file, ["config", "zones", 3], "d")).toThrow("the next index is 2");
  expect(() => setIn(file, ["config", "zones", "x"], "d")).toThrow("no key x");
});

it("any text is read back as it was set, and deleting it restores the file", () => {
  const texts = fc.oneof(fc.string({ unit: "binary" }), fc.stringMatching(/^[\w:.#+ -]{0,6}$/));
  const parents = fc.constantFrom<Path>([], ["slave"], ["apps", "web"]);
  fc.assert(
    fc.property(parents, texts, (parent, text) => {
      const path = ["config", ...parent, "key"];
      const edited = setIn(file, path, text);
      expect(getIn(edited, path)).toBe(text);
      expect(deleteIn(edited, path)).toBe(file);
    }),
    { seed: 1, numRuns: 30 },
  );
});

it.each(["\n", "\r\n"])("adds a key after the blank lines that a block scalar keeps, with the line break %j", (end) => {
  const text = ["a:", "  b: |+", "    text", "", "c: 1", ""].join(end);
  expect(setIn(text, ["a", "d"], 2)).toBe(text.replace("c: 1", `  d: 2${end}c: 1`));
});
