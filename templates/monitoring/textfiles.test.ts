import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { healScript } from "./textfiles";

const folder = mkdtempSync(join(tmpdir(), "drover-heal-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** The samples that the script writes when `gluster` is this shell command. */
function samples(gluster: string): string[] {
  writeFileSync(join(folder, "gluster"), `#!/bin/sh\n${gluster}\n`, { mode: 0o755 });
  const env = { PATH: `${folder}:${process.env.PATH}` };
  const printed = execFileSync("sh", ["-c", healScript, "heal", "gv0"], { env, encoding: "utf8" });
  return (printed.match(/^\w.*$/gm) ?? []).sort();
}

it("reports each brick's connection and backlog", () => {
  const summary = `Brick 10.0.0.1:/bricks/gv0
Status: Connected
Total Number of entries: 6
Number of entries in heal pending: 5
Number of entries in split-brain: 1

Brick 10.0.0.2:/bricks/gv0
Status: Transport endpoint is not connected
Total Number of entries: -
`;
  expect(samples(`echo '${summary}'`)).toEqual([
    'drover_volume_brick_connected{brick="10.0.0.1"} 1',
    'drover_volume_brick_connected{brick="10.0.0.2"} 0',
    'drover_volume_brick_unhealed_entries{brick="10.0.0.1"} 6',
    "drover_volume_heal_check_success 1",
  ]);
});

it("reports a failed check, and discards its partial output", () => {
  expect(samples("echo 'Brick a:/b'; echo 'Status: Connected'; exit 1")).toEqual([
    "drover_volume_heal_check_success 0",
  ]);
});
