import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";

// `import` would first scan the whole compiler for its exports.
import ts = require("typescript");

import { expect, it } from "vitest";

/** The volume driver in services/ is exempt, because clouds are its backends. */
const folders = ["components", "stacks", "templates", "plugins", "operations", "offline", "lib", "policy", "cli"];

/** Names that can only mean a cloud. */
const vendorName = /azure|openstack|cinder/i;

/** "docker" and "machines" are also ordinary words, so they count only as a value that code branches on. */
const otherClouds = ["docker", "machines"];

/** The files that list the clouds. */
const lists = [
  "stacks/clouds/index.ts",
  "stacks/effects.ts",
  "components/clouds/index.ts",
  "policy/clouds/index.ts",
  "cli/init/clouds.ts",
  "cli/testing/phases.ts",
  "operations/data/clouds/index.ts",
];

/** These name Azure Blob Storage as a place for backups or state, which any cluster can use. */
const blobStorage = /backup|^cli\/teams\//;

const parse = (text: string) => ts.createSourceFile("file.ts", text, ts.ScriptTarget.ES2022, true);

function nodesOf(node: ts.Node): ts.Node[] {
  const children: ts.Node[] = [];
  node.forEachChild((child) => void children.push(child));
  return [node, ...children.flatMap(nodesOf)];
}

/** Identifiers and strings, but not comments, that name a vendor. */
function vendorNames(text: string): string[] {
  if (!vendorName.test(text)) return [];
  return nodesOf(parse(text))
    .filter((node) => ts.isIdentifier(node) || ts.isLiteralExpression(node) || ts.isTemplateLiteralToken(node))
    .map((node) => node.text)
    .filter((word) => vendorName.test(word));
}

/** Comparisons and `case` clauses that test whether something named "cloud" is Docker or existing servers. */
function cloudBranches(text: string): string[] {
  if (!otherClouds.some((cloud) => text.includes(`"${cloud}"`))) return [];
  return nodesOf(parse(text))
    .filter((node) => ts.isStringLiteral(node) && otherClouds.includes(node.text))
    .flatMap(({ parent }) => {
      if (ts.isCaseClause(parent)) return parent.parent.parent.expression.getText();
      return ts.isBinaryExpression(parent) && /^[!=]==?$/.test(parent.operatorToken.getText()) ? parent.getText() : [];
    })
    .filter((code) => /cloud/i.test(code));
}

const sources = execFileSync("git", ["ls-files", "--", ...folders], { encoding: "utf8" })
  .split("\n")
  .filter((file) => /(?<!\.test)\.ts$/.test(file) && existsSync(file));

function violations(find: (text: string) => string[], ownFiles: RegExp): string[] {
  expect(sources).toEqual(expect.arrayContaining(lists));
  return sources
    .filter((file) => !ownFiles.test(file) && !lists.includes(file))
    .flatMap((file) => find(readFileSync(file, "utf8")).map((code) => `${file}: ${code}`));
}

it("only a vendor's own files and the lists of clouds name it", () => {
  expect(violations(vendorNames, vendorName).filter((found) => !blobStorage.test(found.split(":")[0] ?? ""))).toEqual(
    [],
  );
});

it("only their own files and the lists of clouds branch on docker or machines", () => {
  const example = 'if (cloud !== "docker") run("docker"); switch (it.cloud) { case "machines": }';
  expect(cloudBranches(example)).toEqual(['cloud !== "docker"', "it.cloud"]);
  expect(violations(cloudBranches, /\/(clouds|init)\/(docker|machines)\b/)).toEqual([]);
});
