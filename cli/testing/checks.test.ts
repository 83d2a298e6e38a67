import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { findScripts } from "./checks";

it("finds scripts by extension or interpreter, except ignored and deleted ones", async () => {
  const folder = mkdtempSync(join(tmpdir(), "scripts-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const files = {
    ".gitignore": "ignored.sh\n",
    "ignored.sh": "",
    "deleted.sh": "",
    "library.sh": "a=1\n",
    "start app": "#!/usr/bin/env bash\n",
    stop: "#!/bin/sh -e\n",
    "module.py": "",
    probe: "#!/usr/bin/python3\n",
    command: "#!/usr/bin/env node\n",
    "notes.md": "An example:\n#!/bin/sh\n",
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  execFileSync("sh", ["-c", "git init --quiet && git add deleted.sh stop && rm deleted.sh"], { cwd: folder });

  expect(await findScripts(folder)).toEqual({
    shell: ["library.sh", "start app", "stop"],
    python: ["module.py", "probe"],
  });
});
