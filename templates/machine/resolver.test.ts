import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { bypassResolved } from "./resolver";

it.each([
  ["files myhostname resolve [!UNAVAIL=return] dns", "files myhostname dns"],
  [
    "files mdns4_minimal [NOTFOUND=return] resolve dns mymachines",
    "files mdns4_minimal [NOTFOUND=return] dns mymachines",
  ],
  ["resolve [ !UNAVAIL=return ] files dns", "files dns"],
  ["files resolve [!UNAVAIL=return] # no dns", "files dns"],
  ["files dns # not resolve", "files dns # not resolve"],
])("the sources %j become %j, and are restored without losing other changes", (before, after) => {
  const folder = mkdtempSync(join(tmpdir(), "drover-nsswitch-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "nsswitch.conf");
  const script = (bypassResolved.files?.[0]?.content ?? "").replace(/\/etc|\/var\/lib\/drover/g, folder);
  const run = (action: string) => execFileSync("sh", ["-c", script, "sh", action]);
  const config = (hosts: string, passwd = "files") => `passwd: ${passwd}\nhosts: ${hosts}\nnetworks: files\n`;
  writeFileSync(file, config(before));

  // It runs at every boot.
  run("bypass");
  run("bypass");
  expect(readFileSync(file, "utf8")).toBe(config(after));

  writeFileSync(file, config(after, "files sss"));
  run("restore");
  expect(readFileSync(file, "utf8")).toBe(config(before, "files sss"));
});
