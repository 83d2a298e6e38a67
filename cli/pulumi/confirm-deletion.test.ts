import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { shellCommand } from "@drover/lib/ssh/shell";
import { afterAll, beforeAll, expect, it } from "vitest";
import { bundle } from "../images/bundle";

// Compiled once, because tsx would take a second for each process.
const folder = mkdtempSync(join(tmpdir(), "drover-confirm-"));
beforeAll(() => bundle({ confirm: join(__dirname, "confirm-deletion.ts") }, folder));
afterAll(() => rmSync(folder, { recursive: true }));

const losses = [
  { name: "volume:pgdata", what: "the block volume pgdata" },
  { name: "app:/db", what: "the persistent volumes of the app /db (data)" },
];

interface Situation {
  answer?: string;
  named?: string[];
  mayAsk?: boolean;
  confirmRemoval?: boolean;
}

/** Runs the confirmation in its own process: in a pseudo-terminal when there is an answer to type at the prompt. */
async function confirm({ answer, named = [], mayAsk = true, confirmRemoval = false }: Situation) {
  const args = JSON.stringify(["prod", losses, { deleteData: named, confirmRemoval }, mayAsk]);
  const code = `require(${JSON.stringify(join(folder, "confirm.cjs"))}).confirmDeletion(...${args})
    .then((decision) => console.log("decision", JSON.stringify(decision)))`;
  const node = [process.execPath, "--eval", code];
  const [command = "", ...words] = answer === undefined ? node : ["script", "-qec", shellCommand(node), "/dev/null"];
  const child = spawn(command, words);
  let output = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream.on("data", (chunk) => {
      const wasAsked = output.includes("[y/N]");
      output += chunk;
      if (!wasAsked && output.includes("[y/N]")) child.stdin.write(answer ?? "");
    });
  }
  await once(child, "close");
  return { output, decision: JSON.parse(/decision (.*)/.exec(output)?.[1] ?? "null") };
}

it("lists the data in a terminal, and permits it after a yes", async () => {
  const { output, decision } = await confirm({ answer: "yes\n" });
  expect(output).toMatch(/volume:pgdata: the block volume pgdata.*app:\/db: .*Delete this data\? \[y\/N\]/s);
  expect(decision).toEqual({ names: ["volume:pgdata", "app:/db"] });
});

it("permits nothing when the user only presses Enter", async () => {
  expect((await confirm({ answer: "\n" })).decision).toEqual({ exitCode: 1 });
});

it("refuses without a terminal unless everything is named, and gives the flag and the setting", async () => {
  const { output, decision } = await confirm({ named: ["app:/db"] });
  expect(output).toContain("drover up prod --delete-data volume:pgdata --delete-data app:/db");
  expect(output).toContain("drover:policy.deleteData");
  expect(decision).toEqual({ exitCode: 2 });
});

it("does not ask about data that is named", async () => {
  const { output, decision } = await confirm({ answer: "no\n", named: ["volume:pgdata", "app:/db"] });
  expect(output).toContain("permanently deletes");
  expect(decision).toEqual({ names: [] });
});

it("refuses in a terminal when it must not ask", async () => {
  expect((await confirm({ answer: "yes\n", mayAsk: false })).decision).toEqual({ exitCode: 2 });
});

it("accepts confirmRemoval without a terminal, and still asks in one", async () => {
  const blanket = { named: ["app:/db"], confirmRemoval: true };
  expect((await confirm(blanket)).decision).toEqual({ names: [] });
  expect((await confirm({ ...blanket, answer: "no\n" })).decision).toEqual({ exitCode: 1 });
});
