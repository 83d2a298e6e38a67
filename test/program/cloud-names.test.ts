import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import { expect, it } from "vitest";

/** Folders whose files must not know which clouds there are. (The volume driver in services/ has clouds as its backends.) */
const folders = ["components", "stacks", "templates", "plugins", "operations", "offline", "lib", "policy", "cli"];

const cloudName = /azure|openstack|cinder/i;

/** Where the clouds are listed, one line each. */
const lists = [
  "stacks/clouds/index.ts",
  "components/clouds/index.ts",
  "policy/clouds/index.ts",
  "cli/init/clouds.ts",
  "cli/commands/test.ts",
  "operations/data/clouds/index.ts",
];

/** Names and texts of a file's code that speak of a cloud: imports, variables, keys, strings, but no comments. */
function namesOfClouds(file: string): string[] {
  const text = readFileSync(file, "utf8");
  if (!cloudName.test(text)) return [];
  const found: string[] = [];
  const visit = (node: ts.Node): void => {
    const word = ts.isIdentifier(node) || ts.isLiteralExpression(node) || ts.isTemplateMiddleOrTemplateTail(node);
    if ((word || ts.isTemplateHead(node)) && cloudName.test(node.text)) found.push(node.text);
    ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile(file, text, ts.ScriptTarget.ES2022));
  return found;
}

it("a cloud's name is nowhere but in its own files and where the clouds are listed", () => {
  const files = folders
    .flatMap((folder) => readdirSync(folder, { recursive: true, encoding: "utf8" }).map((file) => join(folder, file)))
    .filter((file) => file.endsWith(".ts") && !/node_modules|\.test\.ts$/.test(file));
  expect(files).toEqual(expect.arrayContaining(lists));
  const others = files.filter((file) => !cloudName.test(file) && !lists.includes(file));
  const found = others.flatMap((file) => namesOfClouds(file).map((name) => `${file}: ${name}`));
  expect(found).toEqual([]);
});
