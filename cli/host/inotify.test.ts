import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { raiseInotifyLimit } from "./inotify";
import { testFolder } from "./test/other-hosts";

function hostWith(limit: number) {
  const folder = testFolder();
  const files = { current: join(folder, "limit"), atBoot: join(folder, "sysctl.d", "drover.conf") };
  writeFileSync(files.current, `${limit}\n`);
  vi.spyOn(process, "getuid").mockReturnValue(0);
  const stderr = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => void vi.restoreAllMocks());
  return { files, printed: () => stderr.mock.calls.join() };
}

it.each([
  [5, 512],
  [50, 1600],
])("raises the default limit for %i machines to %i, also for the next boot", async (machines, limit) => {
  const { files } = hostWith(128);
  await raiseInotifyLimit(machines, files);
  expect(readFileSync(files.current, "utf8")).toBe(String(limit));
  expect(readFileSync(files.atBoot, "utf8")).toBe(`fs.inotify.max_user_instances = ${limit}\n`);
});

it("leaves a higher limit alone", async () => {
  const { files } = hostWith(1024);
  await raiseInotifyLimit(5, files);
  expect([readFileSync(files.current, "utf8"), existsSync(files.atBoot)]).toEqual(["1024\n", false]);
});

it("warns with the command to run when it fails", async () => {
  const { files, printed } = hostWith(128);
  await raiseInotifyLimit(5, { ...files, atBoot: join(files.current, "not-a-folder") });
  expect(printed()).toContain("Run: sudo sysctl fs.inotify.max_user_instances=512");
});
