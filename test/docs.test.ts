import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";

const files = (...patterns: string[]) =>
  execFileSync("git", ["ls-files", "--cached", "--others", "--exclude-standard", "--", ...patterns], {
    encoding: "utf8",
  })
    .split("\n")
    .filter((file) => file !== "" && existsSync(file));

/** GitHub's anchor for a heading. */
const anchorOf = (heading: string) =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N}\s_-]/gu, "")
    .trim()
    .replace(/\s/g, "-");

it("every link between pages resolves, including its anchor", () => {
  const anchors = (page: string) =>
    [...readFileSync(page, "utf8").matchAll(/^#+ (.+)$/gm)].map(([, heading = ""]) => anchorOf(heading));
  const broken = files("*.md").flatMap((page) =>
    [...readFileSync(page, "utf8").matchAll(/\]\((?!\w+:)([^)#\s]*)(?:#([^)\s]+))?\)/g)]
      .filter(([, path, anchor]) => {
        const target = path ? join(dirname(page), path) : page;
        return !existsSync(target) || (anchor !== undefined && !anchors(target).includes(anchor));
      })
      .map(([link]) => `${page}: ${link}`),
  );
  expect(broken).toEqual([]);
});

it("every page of docs/ is linked from the README or from a page that is", () => {
  const linked = (page: string) =>
    [...readFileSync(page, "utf8").matchAll(/\]\(([^)#:\s]+\.md)/g)].map(([, path = ""]) => join(dirname(page), path));
  const found = new Set(["README.md"]);
  for (const page of found) if (existsSync(page)) for (const next of linked(page)) found.add(next);
  expect(files("docs/*.md", "docs/design/*.md").filter((page) => !found.has(page))).toEqual([]);
});

it("the messages in docs/troubleshooting.md occur in the source", () => {
  const [ours = ""] = readFileSync("docs/troubleshooting.md", "utf8").split("## Plain Pulumi");
  const messages = [
    ...ours.matchAll(/^\| (?!Message |Symptom |---|\d{3} |A certificate warning|The name does)(.+?) \|/gm),
  ];
  expect(messages.length).toBeGreaterThan(10);
  const program = files(
    "cli/*.ts",
    "services/volumes/*.ts",
    "components/*.ts",
    "operations/*.ts",
    "plugins/*.ts",
    "services/mesos/executors/*.cpp",
    "stacks/*.ts",
    "lib/*.ts",
    "templates/*.ts",
  )
    .map((file) => readFileSync(file, "utf8"))
    .join("\n");
  const parts = messages.flatMap(([, message = ""]) => message.split("…").map((part) => part.trim()));
  expect(parts.filter((part) => !program.includes(part))).toEqual([]);
});
